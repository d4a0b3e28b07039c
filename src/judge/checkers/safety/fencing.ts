/**
 * Safety: fencing tokens never repeat, and an attempt that begins after a grant gets a higher token
 * than that grant.
 */
import type { Grant } from '../../../history/holds.ts';
import { plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CheckVerdict } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { GrantFindings } from './grant-findings.ts';

interface TokenGrant {
  /** A number, since `07` equals `7`. */
  readonly token: bigint;
  readonly grant: Grant;
}

export class FencingCheck implements Checker {
  readonly name = 'fencing';
  /** By key: the tokens with their grants. */
  readonly #tokens = new Map<string, Map<bigint, Grant>>();
  /** By key: grants in file order, each with a higher token than all before. */
  readonly #highest = new Map<string, TokenGrant[]>();
  readonly #findings = new GrantFindings();
  #fenced = false;
  #tokenCount = 0;
  #bad = 0;

  readonly on: Handlers = {
    begin: ({ fenced = false }) => {
      this.#fenced = fenced;
    },
    granted: (grant) => this.#granted(grant),
  };

  #granted(granted: Grant): void {
    if (granted.fencing === undefined) return;
    this.#tokenCount += 1;
    const token = BigInt(granted.fencing);
    const tokens = this.#tokens.get(granted.key) ?? new Map<bigint, Grant>();
    this.#tokens.set(granted.key, tokens);
    const before = this.#highestBefore(granted);
    const same = tokens.get(token);
    if (same) {
      this.#found(
        same,
        granted,
        `${same.contender} and ${granted.contender} were both given the fencing token ${token} of ${granted.key}.`,
      );
    }
    tokens.set(token, granted);
    this.#checkOrder({ token, grant: granted }, before);
  }

  /** The grant with the highest token at the start of this attempt. */
  #highestBefore({ key, invokeLine }: Grant): TokenGrant | undefined {
    return this.#highest.get(key)?.findLast(({ grant }) => grant.okLine < invokeLine);
  }

  /**
   * An attempt that began after another's `ok` needs a higher token. Concurrent grants only need
   * different ones.
   */
  #checkOrder(tokenGrant: TokenGrant, before: TokenGrant | undefined): void {
    const { token, grant } = tokenGrant;
    const highest = this.#highest.get(grant.key) ?? [];
    this.#highest.set(grant.key, highest);
    if (before && before.token > token) {
      this.#found(
        before.grant,
        grant,
        `${grant.contender} was given the fencing token ${token} of ${grant.key} after ${before.grant.contender} had been given ${before.token}.`,
      );
    }
    const last = highest.at(-1);
    if (!last || last.token < token) highest.push(tokenGrant);
  }

  #found(before: Grant, granted: Grant, text: string): void {
    this.#bad += 1;
    this.#findings.add({
      finding: {
        check: this.name,
        text,
        key: granted.key,
        contenders: [before.contender, granted.contender],
        lines: [before.okLine, granted.invokeLine, granted.okLine],
        counts: true,
      },
      grants: [before, granted],
      happenedAt: granted.okAt,
    });
  }

  conclude(_: Nanos, before: readonly CheckResult[]) {
    const verdict: CheckVerdict = this.#bad > 0 ? 'fail' : this.#tokenCount === 0 ? 'info' : 'pass';
    return {
      name: this.name,
      verdict,
      measured:
        this.#tokenCount === 0
          ? { what: 'fencing tokens', value: 'the lock gives none' }
          : {
              what: plural(this.#tokenCount, 'fencing token'),
              value: this.#bad > 0 ? `${this.#bad} out of order` : 'none out of order',
            },
      values: { given: this.#tokenCount, bad: this.#bad, ...(this.#fenced && { checked: 1 }) },
      // A resource that checks tokens relies on them during an overlap, so that no overlap excuses
      // a wrong token.
      findings: this.#findings.all(this.#fenced ? [] : before),
    } as const;
  }
}
