/**
 * The import rules. Data flows one way, so a lower folder may not import a higher one. That is why
 * the test bed, the faults, a run and the search know a workload only through src/run/workload.ts.
 * Each library is imported in one place.
 */

/** The folders in a folder, the lowest first. Those of one level do not import each other. */
const LEVELS = {
  src: [
    ['model'],
    ['history'],
    ['servers'],
    ['locks', 'judge'],
    ['logs'],
    ['report'],
    ['testbed'],
    ['faults'],
    ['run'],
    ['search'],
    ['workloads'],
    ['cli'],
  ],
  'src/servers': [['runtime'], ['links'], ['kinds']],
  'src/judge': [
    ['checkers'],
    ['duties'],
    ['data'],
    ['cause'],
    ['verdict'],
    ['decision'],
    ['explain'],
    // A run of `recovery` is also judged for its lock and its data, with all the rules above.
    ['recovery'],
  ],
  'src/testbed': [['drivers'], ['contender']],
  'src/run': [['nemesis'], ['planning'], ['conductor']],
  // An application is a lock that takes no orders, so it builds on the lock's workload. The recovery
  // plays its failovers on any of the three.
  'src/workloads': [['lock', 'data'], ['application'], ['recovery']],
  'src/workloads/data': [['service'], ['learn'], ['play'], ['judge'], ['search']],
  'src/workloads/lock': [['planning', 'trials'], ['preflight', 'hunt', 'speed'], ['sweep']],
  'src/workloads/application': [['stories', 'witness', 'trials'], ['stage'], ['preflight']],
  'src/logs': [
    ['time', 'wording'],
    ['events', 'sources'],
    ['formats'],
    ['files'],
    ['reading'],
    ['overlaps'],
    ['verdict'],
    ['questions'],
  ],
  'src/report': [
    ['text'],
    ['timeline', 'outcome', 'scenarios'],
    ['answer'],
    ['terminal', 'formats', 'html'],
    ['compare'],
  ],
  'src/cli': [
    ['server-host'],
    ['api'],
    ['external-servers', 'stored-runs', 'completion'],
    ['selection', 'custom-lock', 'output'],
    ['baseline', 'logs'],
    ['run', 'watch'],
    ['hunt', 'init', 'compare'],
    ['client-check'],
    ['test-command'],
    ['commands'],
  ],
};

/** Each kind of server describes itself in plain data, which every level may read. */
const LAYOUTS = '^src/servers/(layouts|kinds/[^/]+/layout)\\.ts$';

/** The guard and the reader of compose files read these, and must load no driver through them. */
const SIGNS = '^src/servers/(signs|product-signs|kinds/[^/]+/signs)\\.ts$';

const levelRules = Object.entries(LEVELS).flatMap(([parent, levels]) => {
  const folder = (names) => `^${parent}/(${names.join('|')})/`;
  return levels.flatMap((level, index) =>
    level.flatMap((name) => {
      const forbidden = levels
        .slice(index)
        .flat()
        .filter((other) => other !== name);
      if (forbidden.length === 0) return [];
      const rule = `${parent}/${name}-imports-only-lower-folders`;
      return [
        {
          name: rule,
          severity: 'error',
          from: { path: folder([name]) },
          to: { path: folder(forbidden), pathNot: LAYOUTS },
        },
      ];
    }),
  );
});

const home = (library, path) => ({
  name: `${library}-has-one-home`,
  severity: 'error',
  from: { path: '^(bin|src|chaos)/', pathNot: path },
  to: { path: `node_modules/${library}/` },
});

module.exports = {
  forbidden: [
    ...levelRules,
    {
      name: 'the-application-does-not-import-the-data',
      severity: 'error',
      from: { path: '^src/workloads/application/' },
      to: { path: '^src/workloads/data/' },
    },
    {
      name: 'layouts-are-plain-data',
      severity: 'error',
      from: { path: LAYOUTS },
      to: { pathNot: [LAYOUTS, '^src/model/layout\\.ts$'] },
    },
    {
      name: 'signs-are-plain-data',
      severity: 'error',
      from: { path: SIGNS },
      to: { pathNot: [SIGNS, '^src/model/'] },
    },
    {
      name: 'src-imports-no-index-chaos-or-bin',
      severity: 'error',
      from: { path: '^src/', pathNot: '\\.test\\.ts$' },
      to: { path: '^(src/index\\.ts|chaos/|bin/)' },
    },
    {
      name: 'chaos-imports-only-the-public-api',
      severity: 'error',
      from: { path: '^chaos/' },
      to: { pathNot: '^(src/index\\.ts$|chaos/)' },
    },
    home('dockerode', '^src/servers/runtime/docker/'),
    home('toxiproxy-node-client', '^src/servers/links/'),
    home('ioredis', '^src/(servers|locks)/'),
    home('pg', '^src/servers/kinds/postgresql/'),
    home('pg-connection-string', '^src/servers/addresses\\.ts$'),
    home('mysql2', '^src/servers/kinds/mysql/'),
    home('mongodb', '^src/servers/kinds/mongodb/'),
    home('bson', '^src/servers/kinds/mongodb/'),
    home('commander', '^src/cli/'),
    home('uplot', '^src/report/html/page/'),
    home('chokidar', '^src/cli/watch/'),
    home('open', '^src/cli/output/page\\.ts$'),
    home('ora', '^src/report/terminal/progress\\.ts$'),
    {
      name: 'no-circles',
      severity: 'error',
      from: {},
      // A turn, its grant and its hold are one record, whose three types name each other.
      to: { circular: true, via: { pathNot: '^src/history/(turn|grant|hold)\\.ts$' } },
    },
    {
      name: 'no-orphans',
      severity: 'error',
      from: {
        orphan: true,
        pathNot: [
          '\\.test\\.ts$',
          '\\.d\\.ts$',
          '^src/testbed/contender/main\\.ts$',
          '^src/logs/log-thread\\.ts$',
        ],
      },
      to: {},
    },
    { name: 'no-unresolved', severity: 'error', from: {}, to: { couldNotResolve: true } },
    {
      name: 'tests-are-not-imported',
      severity: 'error',
      from: { pathNot: ['\\.(test|fixture)\\.ts$', '^tests/'] },
      to: { path: '\\.(test|fixture)\\.ts$' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    // Modules as users write them, for libraries that are put beside them.
    exclude: { path: '^tests/(libraries|services)/.*\\.mjs$|^tests/services/[^/]+/lib/' },
    skipAnalysisNotInRules: true,
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
    },
  },
};
