/** Remembers which addresses a command has refused, and says how to go on if the work needs one. */

import { BypassError, type RedlockChaosError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { NAME_ANOTHER_REQUEST, refusedInWords } from '../../model/refused-addresses.ts';
import { shellWords } from '../../model/shell-words.ts';
import type { RefusedAddress } from '../../model/stored/test-facts.ts';
import { addressInWords, type DatabaseAddress, type Destination, isWebPort } from './address.ts';
import type { Attempt } from './guard-server.ts';
import { isWebUrl, mentionsInEnvFiles } from './variable-addresses.ts';

/** A crawler may try thousands. */
const MOST_ADDRESSES = 20;

export interface Refusal {
  /** The command, such as `--setup`. */
  readonly by: string;
  readonly address: DatabaseAddress;
  /** The variables that hold the address. Their values may be secrets. */
  readonly variables: readonly string[];
  /** Whether the work address could stand in for it, which speaks only HTTP. */
  readonly isWeb: boolean;
}

const remediesFor = ({ address, variables, isWeb }: Refusal): string[] => {
  const words = addressInWords(address);
  const option = 'path' in address ? '--allow-database' : '--allow-server';
  const standIn =
    variables.length > 0
      ? `add: ${shellWords(variables.flatMap((name) => ['--env', `${name}={work}`]))}`
      : 'let your application read that address from a variable, and set it to {work} with --env';
  const ofVariables = variables.length > 0 ? ` (${list(variables)})` : '';
  return [
    ...(isWeb ? [`To let the test stand in for ${words}, ${standIn}`] : []),
    `To allow ${words}${isWeb ? '' : ofVariables}, add: ${option} ${shellWords([words])}`,
  ];
};

export class Refusals {
  readonly #byAddress = new Map<string, Refusal>();
  readonly #say: (line: string) => void;

  constructor(say: (line: string) => void) {
    this.#say = say;
  }

  #knows(address: DatabaseAddress): boolean {
    return this.#byAddress.has(addressInWords(address)) || this.#byAddress.size >= MOST_ADDRESSES;
  }

  /** @param address the attempt's destination, with the host name of a web server */
  async addAttempt({ by, protocol }: Attempt, address: Destination): Promise<void> {
    if (this.#knows(address)) return;
    const mentions = await mentionsInEnvFiles(address);
    const speaksHttp = protocol?.startsWith('HTTP') || isWebPort(address);
    this.add({
      by,
      address,
      variables: [...new Set(mentions.map(({ variable }) => variable))],
      isWeb: speaksHttp || mentions.some(isWebUrl),
    });
  }

  /** It is announced at once, since the application may wait a long time for that address. */
  add(refusal: Refusal): void {
    if (this.#knows(refusal.address)) return;
    this.#byAddress.set(addressInWords(refusal.address), refusal);
    this.#say(`The test has refused ${refusedInWords(this.all.slice(-1))}.`);
  }

  get all(): RefusedAddress[] {
    return [...this.#byAddress].map(([address, { by, variables }]) => ({ address, by, variables }));
  }

  /**
   * The error for work that has failed, perhaps for lack of a refused address. That is not proved,
   * so the failure follows in its own words, but without the advice to name another request.
   * Undefined if nothing was refused.
   */
  explaining({ sentence, choices }: Pick<RedlockChaosError, 'sentence' | 'choices'>) {
    if (this.#byAddress.size === 0) return undefined;
    const remedies = [...this.#byAddress.values()].flatMap(remediesFor);
    const failure = sentence.replace(`; ${NAME_ANOTHER_REQUEST}`, '');
    const refusal = `the test has refused ${refusedInWords(this.all)}`;
    return new BypassError(`${refusal}, which may be the cause of this failure: ${failure}`, {
      choices: [...choices, ...remedies],
    }).unshortened();
  }
}
