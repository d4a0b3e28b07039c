/** Writes a part of a plan as the files in `plans/` show it. */

/** Prose is no part of a plan's behaviour. */
const PROSE = ['why', 'leftOut'];

export const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === false ||
  (typeof value === 'object' && Object.values(value ?? {}).every(isEmpty));

/** One line without quotes. Fields are sorted, and empty ones are left out. */
export const inline = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(inline).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value)
    .filter(([, field]) => !isEmpty(field))
    .map(([name, field]) =>
      field === true || PROSE.includes(name) ? name : `${name}=${inline(field)}`,
    );
  return `{${fields.toSorted().join(' ')}}`;
};
