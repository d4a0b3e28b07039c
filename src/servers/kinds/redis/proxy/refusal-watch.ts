/**
 * Notices when Redis refuses a command that its version lacks, and whether the program falls back
 * on another command. It reads the replies in the proxy, since the history omits some of them.
 */

import { classifyCommand } from '../../../../history/queries/classify-command.ts';
import type { CommandRefusal, CommandSign } from '../../../links/proxy/command-sign.ts';
import {
  DELETIONS,
  type ParsedCommand,
  type Purpose,
  parseCommand,
  SCRIPTS,
  scriptSourceIn,
  setOf,
} from './describe-command.ts';
import { isError, type RespValue } from './resp-reader.ts';

type Reason = CommandRefusal['reason'];

export interface AnsweredCommand extends Pick<ParsedCommand, 'name' | 'shape'> {
  readonly words: readonly string[];
  readonly isAboutLock: boolean;
}

/** Client libraries try these when they connect, and go on without them. */
const PROBES = setOf(
  'AUTH CLIENT CLUSTER COMMAND CONFIG HELLO INFO MODULE READONLY RESET ROLE SELECT SENTINEL UNKNOWN',
);

/** Before Redis 7, the place in a script precedes the error itself. */
const ERROR_PREFIX = /^(?:ERR )?(?:Error running script .*?: )?(?:@user_script: ?\d+: )*(?:ERR )?/;
const REASONS: readonly (readonly [RegExp, Reason])[] = [
  [/^unknown (?:\w+ )?(?:sub)?command/i, 'unknown'],
  [/^(?:syntax error|unsupported option|wrong number of arg)/i, 'arguments'],
  [/^WAITAOF cannot be used when/, 'no-append-only-file'],
];

const reasonOf = ({ text = '' }: RespValue): Reason | undefined =>
  REASONS.find(([pattern]) => pattern.test(text.replace(ERROR_PREFIX, '')))?.[1];

/** The shapes of the commands that a Lua source calls by a literal name. */
const callsIn = (source: string): string[] => {
  const calls = source
    .split(/\.p?call\s*\(\s*/)
    .slice(1)
    .filter((call) => /^["']/.test(call));
  const wordsOf = (call: string): string[] =>
    call.split(',').map((argument) => /^\s*["']([\w.]+)["']/.exec(argument)?.[1] ?? '');
  return [...new Set(calls.map((call) => parseCommand(wordsOf(call)).shape))];
};

/** What a command is for. A fallback has the same job, and a script may have any. */
type Job = 'read' | 'write' | 'delete' | 'wait' | 'any';

interface OpenRefusal extends AnsweredCommand {
  /** The shapes that had worked for this instance before its first such refusal. */
  readonly earlierShapes: ReadonlySet<string>;
  /** The instance has gone on to other work on that key, so what follows is no fallback. */
  isPast: boolean;
}

interface Instance {
  readonly workingShapes: Set<string>;
  readonly refusals: Map<string, OpenRefusal>;
}

/** A program that writes its values into its scripts has no end of shapes. */
const MOST_SHAPES = 1_000;

export class RefusalWatch {
  readonly #purposes: ReadonlyMap<string, Purpose>;
  readonly #onSign: (sign: CommandSign) => void;
  readonly #instances = new Map<string, Instance>();
  readonly #sources = new Map<string, string>();

  constructor(purposes: ReadonlyMap<string, Purpose>, onSign: (sign: CommandSign) => void) {
    this.#purposes = purposes;
    this.#onSign = onSign;
  }

  /** Returns the function that takes each reply of one connection of the instance `by`. */
  connect(by: string): (command: AnsweredCommand, reply: RespValue) => void {
    const instance = this.#instances.getOrInsertComputed(by, () => ({
      workingShapes: new Set(),
      refusals: new Map(),
    }));
    let queued: AnsweredCommand[] = [];
    return (command, reply) => {
      if (command.name === 'MULTI') queued = [];
      else if (reply.kind === '+' && reply.text === 'QUEUED') queued.push(command);
      else if (command.name !== 'EXEC') this.#see(instance, command, reply);
      else this.#seeResults(instance, queued.splice(0), reply);
    };
  }

  /** Redis checks the options of a queued command only when the transaction runs. */
  #seeResults(
    instance: Instance,
    queued: readonly AnsweredCommand[],
    { items = [] }: RespValue,
  ): void {
    // The errors come last, since the rest of their transaction is no fallback for them.
    for (const wantsErrors of [false, true]) {
      for (const [index, result] of items.entries()) {
        const command = queued[index];
        if (command && isError(result) === wantsErrors) this.#see(instance, command, result);
      }
    }
  }

  #see(instance: Instance, command: AnsweredCommand, reply: RespValue): void {
    this.#noteSource(command);
    const reason = isError(reply) ? reasonOf(reply) : undefined;
    if (command.name === 'WAITAOF' && reason !== 'unknown')
      this.#onSign({ kind: 'waits-for-disk' });
    if (reason) this.#onRefused(instance, command, reason);
    if (isError(reply)) return;
    for (const refusal of instance.refusals.values()) this.#lookForFallback(refusal, command);
    if (instance.workingShapes.size < MOST_SHAPES) instance.workingShapes.add(command.shape);
  }

  #noteSource({ name, shape, words }: AnsweredCommand): void {
    if (this.#sources.size >= MOST_SHAPES) return;
    const source = scriptSourceIn(name, words);
    if (source !== '') {
      this.#sources.set(name === 'EVAL' ? shape : parseCommand(['EVAL', source]).shape, source);
    }
    if (name !== 'FUNCTION LOAD') return;
    const library = words.at(-1) ?? '';
    for (const [, registered = ''] of library.matchAll(
      /(?:register_function\s*\(|function_name\s*=)\s*["'](\w+)/g,
    )) {
      this.#sources.set(parseCommand(['FCALL', registered]).shape, library);
    }
  }

  #onRefused(
    { refusals, workingShapes }: Instance,
    command: AnsweredCommand,
    reason: Reason,
  ): void {
    const { name, shape } = command;
    if (PROBES.has(name.split(' ')[0] ?? '') || refusals.size >= MOST_SHAPES) return;
    const earlier = refusals.get(shape);
    const earlierShapes = earlier?.earlierShapes ?? new Set(workingShapes);
    refusals.set(shape, { ...command, earlierShapes, isPast: false });
    this.#onSign({
      kind: 'refused',
      command: shape,
      reason,
      ...(SCRIPTS.has(name) && { calls: callsIn(this.#sources.get(shape) ?? '') }),
      isRepeated: earlier !== undefined,
      isAboutLock: command.isAboutLock,
    });
  }

  #jobOf({ name, shape }: AnsweredCommand): Job {
    const purpose = this.#purposes.get(shape);
    if (purpose === 'unlocks' || DELETIONS.has(name) || name === 'GETDEL') return 'delete';
    if (name.startsWith('WAIT')) return 'wait';
    const { use } = classifyCommand(shape);
    if (use === 'read') return 'read';
    return use === 'write' || purpose === 'sets-expiry' ? 'write' : 'any';
  }

  /**
   * A fallback is the instance's next command on the same key, if that has the same job. It may
   * read the key first. The next round of the instance's usual work is none, so a script or a write
   * counts only if the instance did not use it before.
   */
  #lookForFallback(refusal: OpenRefusal, command: AnsweredCommand): void {
    if (refusal.isPast || (command.shape === refusal.shape && SCRIPTS.has(command.name))) return;
    const wanted = this.#jobOf(refusal);
    const job = this.#jobOf(command);
    const isRelated =
      (wanted === 'wait' && job === 'wait') ||
      (refusal.name.startsWith('FUNCTION') && SCRIPTS.has(command.name)) ||
      parseCommand(command.words).keys?.some((key) => refusal.words.includes(key, 1));
    if (!isRelated || (job === 'read' && wanted !== 'read')) return;
    refusal.isPast = true;
    const mayBeUsualWork = SCRIPTS.has(command.name) || job === 'write';
    if (mayBeUsualWork && refusal.earlierShapes.has(command.shape)) return;
    if (job === wanted || job === 'any' || wanted === 'any') {
      this.#onSign({ kind: 'replaced', command: refusal.shape });
    }
  }
}
