import { describe, expect, it } from 'vitest';
import { bytesOf, HistoryBuilder } from '../history/history-builder.fixture.ts';
import { holds } from '../model/expectation.ts';
import type { Witness } from '../model/service.ts';
import { millisToNanos, type Nanos } from '../model/time.ts';
import { checkHistory } from './check-history.ts';

const KEY = 'order:7';
const NODE = 'redis-1';

/** A service with a lease of 1 s. */
class ServiceHistory extends HistoryBuilder {
  #queries = 0;

  constructor(witness: Witness, faultsMeetLiveLock = false) {
    super({
      work: true,
      lockPer: 'key',
      witness,
      topology: 'single',
      reference: { lock: 'single', expectation: holds('it is correct') },
      faultsMeetLiveLock,
    });
    this.line('tap', { type: 'watch', node: NODE, state: 'on' });
  }

  changes(what: 'created' | 'deleted' | 'expired', by?: string, key = KEY): this {
    return this.line('tap', {
      type: 'change',
      node: NODE,
      key,
      what,
      ...(by && { by }),
      ...(what === 'created' && { ttl: 1_000 }),
    });
  }

  logs(type: 'enter' | 'exit', instance: string, at?: Nanos, key = KEY): this {
    return this.line(`${instance}/1`, { type, op: 1, key }, at);
  }

  takes(instance: string, key = KEY): this {
    return this.changes('created', instance, key).logs('enter', instance, undefined, key);
  }

  releases(instance: string, key = KEY): this {
    return this.logs('exit', instance, undefined, key).changes('deleted', instance, key);
  }

  asks(by: string, key = KEY): this {
    this.#queries += 1;
    const on = { by, node: NODE, connection: 1 };
    this.line('tap', {
      type: 'request',
      ...on,
      id: this.#queries,
      topic: 'lock',
      shape: 'SET NX',
      text: `SET ${key} token NX`,
    });
    return this.line('tap', { type: 'reply', ...on, request: this.#queries, text: 'nil' });
  }

  judged() {
    return checkHistory(bytesOf(this.finish()));
  }
}

describe('a service', () => {
  it('passes if another instance asked for a held key, and the outcome has its keys and its longest hold', async () => {
    const history = new ServiceHistory('log').takes('c1').asks('c2').wait(700).releases('c1');
    const { verdict, outcome } = await history
      .takes('c2', 'order:8')
      .wait(100)
      .releases('c2', 'order:8')
      .judged();
    expect(verdict).toBe('holds');
    expect(outcome.join(' ')).toMatch(
      /2 holds of 2 keys.* competed for 1 of these keys\. The longest hold took 70\d ms of its lease of 1\.0 s/,
    );
  });

  it('proves nothing if only its own threads asked', async () => {
    expect(
      (await new ServiceHistory('log').takes('c1').asks('c1').wait(100).releases('c1').judged())
        .verdict,
    ).toBe('inconclusive');
  });

  it('has no overlap where a line was only read late', async () => {
    const history = new ServiceHistory('log').takes('c1').asks('c2').wait(200);
    const leftAt = history.now;
    history
      .changes('deleted', 'c1')
      .takes('c2')
      .wait(200)
      .releases('c2')
      .logs('exit', 'c1', leftAt);
    expect(await history.judged()).toMatchObject({ verdict: 'holds' });
  });

  it('has no overlap where a whole hold was read during a later one', async () => {
    const history = new ServiceHistory('log').changes('created', 'c1').asks('c2');
    const enteredAt = history.now;
    history.wait(200).changes('deleted', 'c1').takes('c2').asks('c1').wait(200);
    history.logs('enter', 'c1', enteredAt).logs('exit', 'c1', enteredAt + millisToNanos(199));
    expect(await history.wait(100).releases('c2').judged()).toMatchObject({ verdict: 'holds' });
  });

  const overrun = (witness: Witness, pause?: number): ServiceHistory => {
    const history = new ServiceHistory(witness).takes('c1');
    const from = history.now;
    history.wait(1_000).changes('expired').takes('c2').wait(300).logs('exit', 'c1').releases('c2');
    return pause === undefined
      ? history
      : history.line('c1', { type: 'gap', from, to: from + millisToNanos(pause), cpu: 0 });
  };

  it('fails if a rival enters after its lease, and the outcome says what each witness proves', async () => {
    const log = await overrun('log').judged();
    const requests = await overrun('requests').judged();
    expect([log.violations, requests.violations]).toEqual([
      ['mutual-exclusion:overrun'],
      ['mutual-exclusion:overrun'],
    ]);
    expect(log.outcome.join(' ')).toContain('was at work from');
    expect(requests.outcome.join(' ')).toContain('They do not show whether it was still at work');
  });

  it('is excused for an overrun only by a pause that is as long', async () => {
    expect((await overrun('log', 400).judged()).verdict).toBe('inconclusive');
    expect((await overrun('log', 100).judged()).verdict).toBe('violated');
  });

  it('lacks a check of the time left if it enters after its lease', async () => {
    const history = new ServiceHistory('log')
      .changes('created', 'c1')
      .wait(1_000)
      .changes('expired')
      .takes('c2')
      .wait(100);
    history.logs('enter', 'c1').wait(100).logs('exit', 'c1').releases('c2');
    expect(await history.judged()).toMatchObject({
      verdict: 'violated',
      precaution: 'no-validity-check',
    });
  });

  it('is no pass if a hold outlasts its lease without a rival', async () => {
    const history = new ServiceHistory('requests')
      .takes('c1')
      .asks('c2')
      .wait(1_000)
      .changes('expired')
      .wait(500)
      .logs('exit', 'c1');
    expect((await history.judged()).doubts).toEqual([
      expect.stringMatching(/held order:7 for 1\.5 s, and its lease ended after 1\.0 s/),
    ]);
  });

  it('passes delayed replies by a timeout only if that is shorter than its lease', async () => {
    const withTimeout = async (timeout: number) => {
      const on = { by: 'c1', node: NODE, connection: 2 };
      const history = new ServiceHistory('log').takes('c1').asks('c2').wait(100).releases('c1');
      history
        .fault('hold', 'inject', { fault: 'hold-replies', targets: [`c1>${NODE}`] })
        .fault('hold', 'proved');
      history.line('tap', {
        type: 'request',
        ...on,
        id: 9,
        topic: 'lock',
        shape: 'SET NX',
        text: `SET ${KEY} token NX`,
      });
      history.line('tap', {
        type: 'change',
        node: NODE,
        key: KEY,
        what: 'created',
        by: 'c1',
        request: 9,
        ttl: 1_000,
      });
      history.wait(timeout).line('tap', { type: 'connection', ...on, state: 'closed' });
      const rival = { by: 'c2', node: NODE, connection: 3 };
      history
        .line('tap', {
          type: 'request',
          ...rival,
          id: 10,
          topic: 'lock',
          shape: 'SET NX',
          text: 'SET order:8 token NX',
        })
        .wait(1_100);
      history.line('tap', {
        type: 'change',
        node: NODE,
        key: 'order:8',
        what: 'created',
        by: 'c2',
        request: 10,
        ttl: 1_000,
      });
      history.line('tap', { type: 'reply', ...rival, request: 10, text: 'OK' });
      history.changes('expired').fault('hold', 'heal').fault('hold', 'healed');
      return (await history.takes('c2').wait(100).releases('c2').judged()).verdict;
    };
    expect([await withTimeout(500), await withTimeout(1_500)]).toEqual(['holds', 'inconclusive']);
  });

  it('survives a crash only if a rival asked for a key that was held', async () => {
    const afterCrash = async (key: string) => {
      const history = new ServiceHistory('log', true)
        .takes('c1')
        .asks('c2')
        .fault('crash', 'inject')
        .fault('crash', 'proved');
      history
        .fault('crash', 'heal')
        .fault('crash', 'healed')
        .asks('c2', key)
        .takes('c2', 'order:8')
        .wait(100);
      return (await history.releases('c2', 'order:8').releases('c1').judged()).verdict;
    };
    expect([await afterCrash(KEY), await afterCrash('order:8')]).toEqual(['holds', 'inconclusive']);
  });

  it('does not survive a crash after which a rival got the key, however short the overlap', async () => {
    const afterCrash = async (overlap: number) => {
      const history = new ServiceHistory('log', true)
        .takes('c1')
        .asks('c2')
        .wait(100)
        .fault('crash', 'inject')
        .fault('crash', 'proved');
      history.fault('crash', 'heal').fault('crash', 'healed').asks('c2');
      history
        .line('tap', {
          type: 'change',
          node: NODE,
          key: KEY,
          what: 'created',
          by: 'c2',
          request: 2,
          ttl: 1_000,
        })
        .logs('enter', 'c2');
      return (
        await history.asks('c3').wait(overlap).logs('exit', 'c1').wait(100).releases('c2').judged()
      ).verdict;
    };
    expect([await afterCrash(5), await afterCrash(100)]).toEqual(['inconclusive', 'violated']);
  });
});
