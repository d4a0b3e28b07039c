/**
 * The record of a log entry, and the fields that we add for what we found in its text.
 *
 * For example, `10:15:02 worker-2 acquired lock orders` gets the fields `its time` (10:15:02),
 * `the 1st word` (worker-2), `its sentence` (enter) and `the name in its sentence` (orders). These
 * names are shown to users, for whom a statement is a "sentence".
 */

export type LogRecord = Record<string, string>;

/**
 * The names of the fields that we add. The space or the leading `--` in each keeps it apart from
 * the fields of the log. The report shows these names, and `--who` and `--key` accept them.
 */
export const ADDED = {
  /** The innermost message of the entry, or else its line. */
  text: 'its text',
  /** The name of the field that has the `text`, if any. */
  textField: 'the field of its text',
  time: 'its time',
  /**
   * The last of several times before the message. A log shipper puts its own before the program's.
   */
  innerTime: 'its last time',
  /** Set if the time begins the line, so that no field can be a better one. */
  leadingTime: 'its leading time',
  /** What the sentence says happened to the lock. */
  change: 'its sentence',
  /**
   * Takes the place of `change` if the sentence has no word for a lock, as in `acquired orders`.
   */
  vagueChange: 'its verb',
  /** The known program, such as Patroni, that wrote this message. */
  source: 'its source',
  /** The worker that this message names, or else the last one that the same known program named. */
  speaker: 'the name in its messages',
  /** The name of the lock. */
  key: 'the name in its sentence',
  /** A second name, as in `lock 7f3a acquired for orders`. */
  otherKey: 'the second name in its sentence',
  /** The name with the words after it, as in `acquired the lock for order 4711`. */
  wholeKey: 'the whole name in its sentence',
  /** Set if the name may be that of a kind of lock, as in `acquired shipping lock`. */
  kind: 'its kind',
  /** The last word before the sentence: `Order 4711: lock acquired`. */
  before: 'the word before its sentence',
  /** The worker in `lock acquired by worker-2`. */
  by: 'the name after by',
  /** The worker in `on node 3` or `(instance: a)`. */
  labelled: 'the name after worker, node or thread',
  /** Set if the sentence is about leadership, and names no lock. */
  leading: 'its leader',
  /**
   * Set if this is an exit that a worker without the lock may also log, such as a failed release.
   */
  ifHeld: 'its condition',
  /** Set if this exit is the failure of a job, which may then run again. */
  failed: 'its failure',
  /** The values that were lists in JSON, one on each line, with commas between their items. */
  lists: 'its lists',
  /** The container, pod or host that a collector has put before the line. */
  prefix: 'its prefix',
  /** The heading above this part of the file, if several logs were pasted into one. */
  heading: 'the heading above it',
  file: 'its file',
  /** The whole line, if it should be a JSON object and cannot be parsed. */
  broken: 'a broken line',
  /** The end of a message that is too long to be read. */
  cut: 'its unread end',
  /** What the user's options, such as `--enter` and `--who`, have found in the entry. */
  asked: { change: '--enter and --exit', who: '--who', key: '--key', time: '--at' },
} as const;

export const isAdded = (field: string): boolean => /^(?:its|the|a) |^--/.test(field);

const ORDINALS = ['1st', '2nd', '3rd', '4th', '5th', '6th', '7th', '8th'];
/**
 * The names of the fields for the words before the sentence, not counting the time and the log
 * level.
 */
export const WORDS: readonly string[] = ORDINALS.map((ordinal) => `the ${ordinal} word`);
/** The names of the fields for the words after the sentence. */
export const WORDS_AFTER: readonly string[] = ORDINALS.map(
  (ordinal) => `the ${ordinal} word after its sentence`,
);

/** The items of a value that was a list, or else the value. */
export const itemsOf = (record: LogRecord, value: string): readonly string[] =>
  record[ADDED.lists]?.split('\n').includes(value) ? value.split(',') : [value];
