import { expect, it } from 'vitest';
import { InfrastructureError, InterruptedError, UsageError } from '../model/errors.ts';
import { type TlsSign, TlsWatch } from './links/tls-watch.ts';
import { tlsWarningsOf, withTlsCause } from './tls-trouble.ts';

type Step = (watch: TlsWatch) => void;

const client =
  (hex: string): Step =>
  (watch) =>
    watch.fromClient(Buffer.from(hex, 'hex'));
const server =
  (hex: string): Step =>
  (watch) =>
    watch.fromServer(Buffer.from(hex, 'hex'));

const ASKS_POSTGRES = client('0000000804d2162f');
const STARTUP = client('0000002900030000');
const NO = server('4e');
const HELLO = '160301020001';
/** `capabilities` are the two lower bytes. */
const greeting = (capabilities: string): Step =>
  server(`170000000a3800${'00'.repeat(13)}${capabilities}${'00'.repeat(5)}`);
const ASKS_MYSQL = client('20000001000a');

const signsOf = (...connections: readonly (readonly Step[])[]) => {
  const signs = new Set<TlsSign>();
  for (const steps of connections) {
    const watch = new TlsWatch((sign) => signs.add(sign));
    for (const step of steps) step(watch);
  }
  return new Map([['db', signs]]);
};

const FAILURE = new InfrastructureError('c1 ended with code 1');

it.each<[string, Step[]]>([
  ['requires TLS', [client('0000000804d21630'), NO, ASKS_POSTGRES, NO]],
  ['seems to require TLS', [greeting('fff7')]],
  ['speaks TLS', [client(HELLO), server('2d455252')]],
  ['refuses the certificate', [greeting('ffff'), ASKS_MYSQL, (watch) => watch.onDecrypted()]],
])('says that a failed program %s', (words, steps) => {
  const error = withTlsCause(FAILURE, 'it', signsOf(steps));
  expect(error).toBeInstanceOf(UsageError);
  expect((error as UsageError).sentence).toMatch(new RegExp(`^it ${words}.*${FAILURE.message}$`));
});

it.each<[string, Step[][]]>([
  ['goes on without TLS', [[ASKS_POSTGRES, NO, STARTUP]]],
  ['connects again without TLS', [[ASKS_POSTGRES, NO], [STARTUP]]],
  ['only checks the port', [[(watch) => watch.onClientEnd(), greeting('fff7')]]],
  ['gets its TLS', [[client(HELLO), server(HELLO)]]],
])('does not blame TLS if the client %s', (_, connections) =>
  expect(withTlsCause(FAILURE, 'it', signsOf(...connections))).toBe(FAILURE),
);

it('leaves an interruption as it is', () => {
  const interruption = new InterruptedError('SIGINT');
  expect(withTlsCause(interruption, 'it', signsOf([ASKS_POSTGRES, NO]))).toBe(interruption);
});

it.each<[string, Step[], number]>([
  ['PostgreSQL', [ASKS_POSTGRES, server('53')], 1],
  ['MySQL', [greeting('ffff'), ASKS_MYSQL, client(HELLO), server(HELLO)], 1],
  ['an unknown protocol', [client(HELLO), server(HELLO)], 0],
])('warns of encrypted queries if it could otherwise read them, as for %s', (_, steps, count) =>
  expect(tlsWarningsOf(signsOf(steps))).toHaveLength(count),
);
