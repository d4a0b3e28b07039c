/**
 * How a self-driven program names the key that locks a job: by the `key` of its `enter`, or by the
 * job's name in `who`.
 */

export interface JobLock {
  readonly namedBy: 'key' | 'job';
  /** Only the last word of that name stands in the server's key, as the 7 of `job-7`. */
  readonly lastWord?: true;
  readonly prefix: string;
  readonly suffix: string;
}

/** The `enter` or `exit` of a job. */
export interface JobLine {
  readonly writer: string;
  readonly key: string;
}

type Naming = Pick<JobLock, 'namedBy' | 'lastWord'>;

const NAMINGS: readonly Naming[] = [
  { namedBy: 'key' },
  { namedBy: 'job' },
  { namedBy: 'key', lastWord: true },
  { namedBy: 'job', lastWord: true },
];

const WORD = /[\p{L}\p{N}]+/gu;

const nameOfJob = ({ namedBy, lastWord }: Naming, { writer, key }: JobLine): string => {
  const name = namedBy === 'key' ? key : writer.slice(writer.indexOf('/') + 1);
  return lastWord ? (name.match(WORD)?.at(-1) ?? name) : name;
};

/** The names that `who` gives a job. */
export const namesOfJob = (job: JobLine): string[] =>
  NAMINGS.filter(({ namedBy }) => namedBy === 'job').map((naming) => nameOfJob(naming, job));

/** Matches the keys of all jobs. */
export const patternOf = ({ prefix, suffix }: JobLock): string => `${prefix}*${suffix}`;

/** Every way in which one of these keys is named after the job, the likeliest first. */
export const namingsIn = (keys: readonly string[], job: JobLine): JobLock[] =>
  NAMINGS.flatMap((naming) => {
    const name = nameOfJob(naming, job);
    return keys.flatMap((key) => {
      const at = key.lastIndexOf(name);
      const prefix = key.slice(0, at);
      const suffix = key.slice(at + name.length);
      const isWholeWord = !/[\p{L}\p{N}]$/u.test(prefix) && !/^[\p{L}\p{N}]/u.test(suffix);
      return name !== '' && at >= 0 && isWholeWord ? [{ ...naming, prefix, suffix }] : [];
    });
  });
