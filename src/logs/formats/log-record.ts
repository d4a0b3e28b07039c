/** One entry of a log as named fields, whether it is JSON, `name=value` or a sentence. */

export type LogRecord = Record<string, string>;

/**
 * Fields that we add. A space keeps them apart from fields of the log. The report shows these
 * names, and `--who` and `--key` take them.
 */
export const ADDED = {
  /** The innermost message of the entry, or else its line. */
  text: 'its text',
  /** The field that has this message, if any. */
  textField: 'the field of its text',
  time: 'its time',
  /**
   * The last of several times before the message. A log shipper puts its own before the program's.
   */
  innerTime: 'its last time',
  /** Set if the time begins the line, so that no field can be a better one. */
  leadingTime: 'its leading time',
  /** What a sentence says of a lock: a `Change`. */
  change: 'its sentence',
  /** The same, where the sentence has no word for a lock. */
  vagueChange: 'its verb',
  /** The known source whose message it is. */
  source: 'its source',
  /** The worker that this message names, or the last one of its source that named any. */
  speaker: 'the name in its messages',
  key: 'the name in its sentence',
  otherKey: 'the second name in its sentence',
  wholeKey: 'the whole name in its sentence',
  /** Set if the name may be that of a kind of lock. */
  kind: 'its kind',
  /** The last word before the sentence: `Order 4711: lock acquired`. */
  before: 'the word before its sentence',
  by: 'the name after by',
  /** `on node 3`, `(instance: a)` */
  labelled: 'the name after worker, node or thread',
  /** Set if it says that a worker leads, and not by which lock. */
  leading: 'its leader',
  /** Set if a worker without the lock may also log this exit. */
  ifHeld: 'its condition',
  /** Set if the job may run again after this exit. */
  failed: 'its failure',
  /** The values that were lists, one a line. */
  lists: 'its lists',
  /** The container, pod or host that a collector has put before the line. */
  prefix: 'its prefix',
  heading: 'the heading above it',
  file: 'its file',
  /** The line, if it is no whole object in JSON and should be one. */
  broken: 'a broken line',
  /** The end of a message that is too long to be read. */
  cut: 'its unread end',
  /** What the user's patterns have found. */
  asked: { change: '--enter and --exit', who: '--who', key: '--key', time: '--at' },
} as const;

export const isAdded = (field: string): boolean => /^(?:its|the|a) |^--/.test(field);

const ORDINALS = ['1st', '2nd', '3rd', '4th', '5th', '6th', '7th', '8th'];
/** The words before the sentence, without time and level. */
export const WORDS: readonly string[] = ORDINALS.map((ordinal) => `the ${ordinal} word`);
export const WORDS_AFTER: readonly string[] = ORDINALS.map(
  (ordinal) => `the ${ordinal} word after its sentence`,
);

/** The items of a value that was a list, or else the value. */
export const itemsOf = (record: LogRecord, value: string): readonly string[] =>
  record[ADDED.lists]?.split('\n').includes(value) ? value.split(',') : [value];
