import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { LoopbackNetwork } from './runtime/local/loopback.ts';
import type { NodePlan } from './runtime/plan.ts';
import { projectOf } from './runtime/stack/stack.fixture.ts';
import { chooseStack } from './runtime/stack/stack.ts';
import { StackAddresses } from './stack-addresses.ts';

const stack = chooseStack(projectOf({ db: { ports: [{ target: 5432, published: '15432' }] } }), [
  'db',
]);
const addressesAt = (ip: string) =>
  StackAddresses.of([{ name: 'db', stack, stackService: 'db' } as NodePlan], {
    ipAddressOf: async () => ip,
  });

it("counts the container and the user's own stack as past the link", async () => {
  expect((await addressesAt('172.18.0.3')).direct('db')).toEqual(
    expect.arrayContaining(['172.18.0.3:5432', '127.0.0.1:15432']),
  );
});

it.skipIf(process.platform !== 'linux')(
  'finds a connection that is closed already, unless it is of an earlier run',
  async () => {
    await using network = await LoopbackNetwork.reserve();
    const ip = network.address(2);
    const server = createServer().listen(0, ip);
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const visit = () => once(connect((server.address() as AddressInfo).port, ip).end(), 'close');
    await visit();
    const addresses = await addressesAt(ip);
    addresses.checkNoBypass();
    await visit();
    expect(() => addresses.checkNoBypass()).toThrow(`a client connected to db at ${ip}:`);
  },
);
