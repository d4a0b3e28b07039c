/**
 * The check `fencing`: tokens must never repeat, and an attempt that begins after a grant must get
 * a higher token than that grant. "Before" and "after" are decided by the order of the lines in the
 * run's history.
 */
import type { Grant } from '../../../history/grant.ts';
import { plural } from '../../../model/phrases.ts';
import type { Nanos } from '../../../model/time.ts';
import type { CheckResult, CheckVerdict } from '../../../model/verdict.ts';
import type { Checker, Handlers } from '../checker.ts';
import { GrantFindings } from './grant-findings.ts';

interface TokenGrant {
  /** Compared as a number, since `07` equals `7`. */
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
  #resourceChecksTokens = false;
  #tokenCount = 0;
  #violationCount = 0;

  readonly on: Handlers = {
    begin: ({ fenced = false }) => {
      this.#resourceChecksTokens = fenced;
    },
    granted: (grant) => this.#granted(grant),
  };

  #granted(granted: Grant): void {
    if (granted.fencing === undefined) return;
    this.#tokenCount += 1;
    const token = BigInt(granted.fencing);
    const tokens = this.#tokens.getOrInsert(granted.key, new Map());
    const highestBefore = this.#highestBefore(granted);
    const withSameToken = tokens.get(token);
    if (withSameToken) {
      this.#addFinding(
        withSameToken,
        granted,
        `${withSameToken.contender} and ${granted.contender} were both given the fencing token ${token} of ${granted.key}.`,
      );
    }
    tokens.set(token, granted);
    this.#checkOrder({ token, grant: granted }, highestBefore);
  }

  /** The grant with the highest token at the start of this attempt. */
  #highestBefore({ key, invokeLine }: Grant): TokenGrant | undefined {
    return this.#highest.get(key)?.findLast(({ grant }) => grant.okLine < invokeLine);
  }

  /**
   * An attempt that began after another's `ok` needs a higher token. Concurrent grants only need
   * different ones.
   */
  #checkOrder(tokenGrant: TokenGrant, highestBefore: TokenGrant | undefined): void {
    const { token, grant } = tokenGrant;
    const highest = this.#highest.getOrInsert(grant.key, []);
    if (highestBefore && highestBefore.token > token) {
      this.#addFinding(
        highestBefore.grant,
        grant,
        `${grant.contender} was given the fencing token ${token} of ${grant.key} after ${highestBefore.grant.contender} had been given ${highestBefore.token}.`,
      );
    }
    const last = highest.at(-1);
    if (!last || last.token < token) highest.push(tokenGrant);
  }

  #addFinding(earlier: Grant, granted: Grant, text: string): void {
    this.#violationCount += 1;
    this.#findings.add({
      finding: {
        check: this.name,
        text,
        key: granted.key,
        contenders: [earlier.contender, granted.contender],
        lines: [earlier.okLine, granted.invokeLine, granted.okLine],
        counts: true,
      },
      grants: [earlier, granted],
      happenedAt: granted.okAt,
    });
  }

  conclude(_: Nanos, before: readonly CheckResult[]) {
    const unlessFailed: CheckVerdict = this.#tokenCount === 0 ? 'info' : 'pass';
    const verdict: CheckVerdict = this.#violationCount > 0 ? 'fail' : unlessFailed;
    return {
      name: this.name,
      verdict,
      measured:
        this.#tokenCount === 0
          ? { what: 'fencing tokens', value: 'the lock gives none' }
          : {
              what: plural(this.#tokenCount, 'fencing token'),
              value:
                this.#violationCount > 0
                  ? `${this.#violationCount} out of order`
                  : 'none out of order',
            },
      values: {
        given: this.#tokenCount,
        bad: this.#violationCount,
        ...(this.#resourceChecksTokens && { checked: 1 }),
      },
      // A resource that checks tokens relies on them during an overlap of two holders. A wrong
      // token is then a failure in itself, and is not attributed to the overlap.
      findings: this.#findings.attributedToOverlapsIn(this.#resourceChecksTokens ? [] : before),
    } as const;
  }
}
