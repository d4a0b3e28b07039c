import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../model/errors.ts';
import { readComposeFile } from './file.ts';
import { interpolate } from './interpolate.ts';
import { planCluster } from './plan-cluster.ts';

const OURS = new URL('../../../../docker-compose.yml', import.meta.url).pathname;

describe('interpolate', () => {
  it('fills in values, defaults and dollar signs like compose', () => {
    const values = new Map([
      ['SET', 'value'],
      ['EMPTY', ''],
    ]);
    expect(
      interpolate('${SET} ${EMPTY:-default} ${UNSET:-} $${SET} $$x', (name) => values.get(name)),
    ).toBe('value default  ${SET} $x');
  });

  it('refuses forms that compose would treat differently', () => {
    for (const text of ['$NAME', '${NAME-default}', '${NAME:?error}', 'a $']) {
      expect(() => interpolate(text, () => undefined), text).toThrow(UsageError);
    }
  });
});

describe('readComposeFile', () => {
  const reading = (yaml: string) => {
    const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
    const file = join(folder, 'docker-compose.yml');
    writeFileSync(file, yaml);
    try {
      return readComposeFile(file);
    } finally {
      rmSync(folder, { recursive: true });
    }
  };
  const service = (extra: string): string =>
    `services:\n  a:\n    image: x\n    command: [x]\n    labels: { redlock-chaos.role: ledger }\n${extra}`;

  it('reads our own', () => {
    expect(Object.keys(readComposeFile(OURS).services)).toContain('redis-8');
  });

  it('limits the rights, memory and processes of every container, and pins its image', () => {
    for (const [name, service] of Object.entries(readComposeFile(OURS).services)) {
      expect(service, name).toMatchObject({
        cap_drop: ['ALL'],
        security_opt: ['no-new-privileges:true'],
        user: '999:999',
      });
      expect([service.pids_limit, service.mem_limit], name).toEqual([
        expect.any(Number),
        expect.any(String),
      ]);
      expect(
        interpolate(service.image, () => undefined),
        name,
      ).toMatch(/:v?\d[\w.-]*$/);
    }
  });

  it('has a profile for all but Redis and Sentinel, and the same for a service and its network namespace', () => {
    const { services } = readComposeFile(OURS);
    const profilesOf = (name = ''): readonly string[] =>
      services[name]?.profiles ?? ['no such namespace'];
    for (const [name, { profiles, network_mode = 'service:nodes' }] of Object.entries(services)) {
      expect([[], profiles], name).toContainEqual(
        profilesOf(network_mode.slice('service:'.length)),
      );
    }
    const always = Object.keys(services).filter((name) => profilesOf(name).length === 0);
    expect(
      always.filter(
        (name) =>
          !/^(pod-|toxiproxy-)?(redis-)?\d$|^(nodes|ledger|sentinel.*|toxiproxy-(nodes|sentinels))$/.test(
            name,
          ),
      ),
    ).toEqual([]);
    expect(new Set(Object.values(services).flatMap(({ profiles }) => profiles))).toEqual(
      new Set([
        'etcd',
        'postgresql',
        'zookeeper',
        'consul',
        'kubernetes',
        'cluster',
        'mysql',
        'mysql-pair',
        'mongodb',
      ]),
    );
  });

  it.each([
    [service('volumes:\n  data: {}\n'), /volumes: not supported/],
    [service('    restart: always\n'), /services\.a: Unrecognized key: "restart"/],
    [service('    ports: ["6379:6379"]\n'), /services\.a\.ports\.0: only 127\.0\.0\.1/],
    [service('    network_mode: host\n'), /services\.a\.network_mode: only service:/],
    ['services: [', /docker-compose\.yml: /],
    [service('    user: !!js/function x\n'), /Unresolved tag/],
    ['services:\n  a:\n    image: x\n    command: [x]\n', /services\.a\.labels/],
  ])('refuses what it cannot honour: %j', (yaml, message) => {
    expect(() => reading(yaml)).toThrow(message);
  });

  it('names a file that is not there', () => {
    expect(() => readComposeFile('/nowhere.yml')).toThrow(/\/nowhere\.yml/);
  });
});

describe('planCluster', () => {
  const file = readComposeFile(OURS);

  it('puts all nodes into one network namespace and the sentinels into another, with the links of each', () => {
    const { namespaces, nodes } = planCluster(file, { topologies: ['sentinel'], apart: [] });
    expect(namespaces.map(({ name, aliases }) => [name, aliases])).toEqual([
      ['nodes', ['nodes', 'pod-6', 'pod-7', 'pod-8']],
      ['sentinels', ['sentinels']],
    ]);
    expect(namespaces[0]?.links.map(({ name }) => name).sort()).toEqual([
      'contenders>redis-6',
      'contenders>redis-7',
      'contenders>redis-8',
      'replicas>redis-6',
      'replicas>redis-7',
      'replicas>redis-8',
    ]);
    expect(nodes.map(({ name }) => name)).toEqual([
      'ledger',
      'redis-6',
      'redis-7',
      'redis-8',
      'sentinel-1',
      'sentinel-2',
      'sentinel-3',
    ]);
  });

  it('gives a node its own network namespace if it needs links of its own', () => {
    const { namespaces } = planCluster(file, { topologies: ['sentinel'], apart: ['redis-7'] });
    const namespace = namespaces.find(({ name }) => name === 'pod-7');
    expect(namespace?.links.map(({ name }) => name)).toEqual([
      'contenders>redis-7',
      'redis-7>redis-6',
      'redis-7>redis-8',
    ]);
  });

  it('distinguishes two links to one node by their purpose', () => {
    const { namespaces, nodes } = planCluster(file, { topologies: ['zookeeper'], apart: [] });
    const namespace = namespaces.find(({ name }) => name === 'pod-zookeeper-1');
    expect(namespace?.links.map(({ name }) => name)).toContain('zookeeper-1>zookeeper-2>election');
    expect(
      namespace?.links.filter(({ from, to }) => from === 'zookeeper-1' && to === 'zookeeper-2'),
    ).toHaveLength(2);
    expect(nodes.filter(({ processControls }) => processControls).map(({ name }) => name)).toEqual([
      'zookeeper-1',
      'zookeeper-2',
      'zookeeper-3',
    ]);
  });

  it('publishes only the ports that the run needs', () => {
    const { namespaces, nodes } = planCluster(file, { topologies: ['single'], apart: [] });
    expect(nodes.map(({ name }) => name)).toEqual(['ledger', 'redis-1']);
    expect(namespaces[0]?.ports).toEqual([18474, 16400, 16401, 17401]);
  });

  it('passes no configuration to Toxiproxy, since links may have been merged', () => {
    const { namespaces } = planCluster(file, { topologies: ['independent'], apart: [] });
    expect(namespaces[0]?.toxiproxy?.command.join(' ')).not.toContain('-config');
  });
});
