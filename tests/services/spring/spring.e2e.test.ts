/** Spring Boot with Redisson, judged from its log. */
// @module-tag nightly
// @module-tag prepared
// @module-tag long
import { describe, expect, it } from 'vitest';
import { expectRuns } from '../../../src/cli/expect-run.fixture.ts';
import { isPrepared, MISTAKE, pathOf, runService, SHIP } from '../service.fixture.ts';

const CLASSES = `${pathOf('spring/target/classes')}:${pathOf('spring/target/dependency')}/*`;
/** Tomcat leaves temporary folders behind when it is killed, so they go into the test's own. */
const JAVA = [
  'java',
  '-Djava.io.tmpdir=.',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-cp',
  CLASSES,
  'shop.Shop',
  '--server.port={listen}',
];
const SHOP = ['--on', 'single', '--contenders', '2', ...SHIP, '--', ...JAVA];

describe.skipIf(!isPrepared('spring/target/dependency'))('a Spring Boot shop', () => {
  it('passes', async () => {
    const { runs, said } = await runService('baseline', ...SHOP);
    expect(said).toMatch(
      /takes order:\* with a script: lease 5\.0 s, .* Its log shows who holds the lock/,
    );
    expectRuns(runs, [{ verdict: 'holds' }]);
  });

  it('fails if it ignores a refusal', async () => {
    expectRuns((await runService('baseline', ...MISTAKE, ...SHOP)).runs, [{ verdict: 'violated' }]);
  });
});
