/** Recognises the fields of a log by their usual names, such as `hostname`, `pid` or `ok`. */

import { ADDED, isAdded, type LogRecord } from '../formats/log-record.ts';

export interface Sample {
  /** The index of its log. */
  readonly log: number;
  readonly record: LogRecord;
}

/**
 * The share of samples that must have a field for it to count. Some lines are broken, or lack it.
 */
export const USUAL_SHARE = 0.7;

/**
 * The short names by which a field is recognised: `kubernetes.pod.name` gives `name` and `podname`.
 */
export const namesOf = (field: string): readonly string[] => {
  const parts = field.split('.').map((part) => part.replaceAll(/[^A-Za-z]/g, '').toLowerCase());
  return [parts.at(-1) ?? '', parts.slice(-2).join('')];
};
/** The position of a field's name in a list of usual names, or -1 if it is not listed. */
const rankIn = (names: readonly string[], field: string): number => {
  if (isAdded(field)) return -1;
  const ranks = namesOf(field).flatMap((name) => (names.includes(name) ? names.indexOf(name) : []));
  return ranks.length === 0 ? -1 : Math.min(...ranks);
};

const words = (text: string): readonly string[] => text.split(' ');

/** Each of these lists has the likeliest name first. */
export const WORKER_FIELD_NAMES = words(
  'worker workerid workername who owner holder holderidentity client clientid consumer instance instanceid replica node nodeid nodename',
);
export const HOST_FIELD_NAMES = words(
  'pod podname hostname host container containername containerid server machine machinename computer logstream logstreamname',
);
export const PROCESS_FIELD_NAMES = words('pid processid process procid');
export const THREAD_FIELD_NAMES = words('tid thread threadname threadid goroutine');
/** The usual names of a field that says whether an operation succeeded. */
export const OUTCOME_FIELDS = words(
  'ok success succeeded acquired obtained locked granted result outcome status',
);

const REFUSED = /^(?:false|0|no|fail|failed|failure|denied|refused|rejected|timeout|busy|error)$/i;

export const namesWorker = (field: string): boolean =>
  rankIn(
    [...WORKER_FIELD_NAMES, ...HOST_FIELD_NAMES, ...PROCESS_FIELD_NAMES, ...THREAD_FIELD_NAMES],
    field,
  ) !== -1;

/** Added fields have a space in their names, and are never an outcome. */
export const isOutcome = (field: string): boolean =>
  !field.includes(' ') && rankIn(OUTCOME_FIELDS, field) !== -1;

/**
 * Whether the entry's acquire or release may have had no effect. Either an outcome field says so
 * (`"event":"acquire","ok":false`), or it is an exit that a worker without the lock may also log.
 */
export const isRefused = (record: LogRecord): boolean =>
  record[ADDED.ifHeld] !== undefined ||
  Object.keys(record).some((field) => REFUSED.test(record[field] ?? '') && isOutcome(field));

interface NamedOptions {
  readonly isValid?: (value: string) => boolean;
  /** The share of samples that must have the field. */
  readonly share?: number;
}

/**
 * The fields that have one of these usual names and a valid value in enough samples, in the order
 * of the names.
 */
export const fieldsNamed = (
  samples: readonly Sample[],
  names: readonly string[],
  { isValid = () => true, share = USUAL_SHARE }: NamedOptions = {},
): readonly string[] => {
  const countOf = (field: string): number =>
    samples.filter(({ record }) => record[field] && isValid(record[field])).length;
  return [...new Set(samples.flatMap(({ record }) => Object.keys(record)))]
    .filter(
      (field) =>
        rankIn(names, field) !== -1 && countOf(field) >= Math.max(1, share * samples.length),
    )
    .toSorted((one, other) => rankIn(names, one) - rankIn(names, other));
};
