/** The import rules: data flows one way, lower may not import higher, and one library has one home. */

/** The folders in a folder, the lowest first. Those of one level do not import each other. */
const LEVELS = {
  src: [['model'], ['history'], ['servers'], ['locks', 'judge'], ['logs'], ['report'], ['run'], ['cli']],
  'src/servers': [['runtime'], ['links'], ['kinds']],
  'src/locks': [['built-in'], ['custom'], ['contender']],
  'src/judge': [['checkers'], ['duties'], ['data'], ['cause'], ['verdict'], ['baseline'], ['explain']],
  'src/run': [['faults'], ['nemesis'], ['application/stories', 'application/work-address'], ['planning'], ['testbed'], ['application/witness'], ['application/stage'], ['data'], ['preflight', 'conductor'], ['hunt']],
  'src/run/application': [['stories', 'work-address'], ['witness'], ['stage'], ['preflight']],
  'src/logs': [['time', 'wording'], ['events', 'sources'], ['formats'], ['files'], ['reading'], ['overlaps'], ['verdict'], ['questions']],
  'src/report': [['text'], ['timeline', 'outcome', 'scenarios'], ['scorecard'], ['terminal', 'formats', 'html']],
  'src/cli': [['server-host'], ['api'], ['external-servers', 'stored-runs', 'completion'], ['selection', 'custom-lock', 'output'], ['baseline', 'logs'], ['run', 'watch'], ['hunt'], ['test'], ['commands']],
};

/** Each kind of server describes itself in plain data, which every level may read. */
const LAYOUTS = '^src/servers/(layouts|kinds/[^/]+/layout)\\.ts$';

const levelRules = Object.entries(LEVELS).flatMap(([parent, levels]) => {
  const folder = (names) => `^${parent}/(${names.join('|')})/`;
  return levels.flatMap((level, index) =>
    level.flatMap((name) => {
      const forbidden = levels.slice(index).flat().filter((other) => other !== name);
      if (forbidden.length === 0) return [];
      const rule = `${parent}/${name}-imports-only-lower-folders`;
      return [{ name: rule, severity: 'error', from: { path: folder([name]) }, to: { path: folder(forbidden), pathNot: LAYOUTS } }];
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
    { name: 'layouts-are-plain-data', severity: 'error', from: { path: LAYOUTS }, to: { pathNot: [LAYOUTS, '^src/model/layout\\.ts$'] } },
    { name: 'src-imports-no-index-chaos-or-bin', severity: 'error', from: { path: '^src/', pathNot: '\\.test\\.ts$' }, to: { path: '^(src/index\\.ts|chaos/|bin/)' } },
    { name: 'chaos-imports-only-the-public-api', severity: 'error', from: { path: '^chaos/' }, to: { pathNot: '^(src/index\\.ts$|chaos/)' } },
    home('dockerode', '^src/servers/runtime/docker/'),
    home('toxiproxy-node-client', '^src/servers/links/'),
    home('ioredis', '^src/(servers|locks)/'),
    home('pg', '^src/servers/kinds/postgresql/'),
    home('mysql2', '^src/servers/kinds/mysql/'),
    home('commander', '^src/cli/'),
    home('uplot', '^src/report/html/page/'),
    home('chokidar', '^src/cli/watch/'),
    home('open', '^src/cli/output/page\\.ts$'),
    home('ora', '^src/report/terminal/progress\\.ts$'),
    { name: 'no-circles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'no-orphans',
      severity: 'error',
      from: { orphan: true, pathNot: ['\\.test\\.ts$', '\\.d\\.ts$', '^src/testbed/contender/main\\.ts$', '^src/logs/log-thread\\.ts$'] },
      to: {},
    },
    { name: 'no-unresolved', severity: 'error', from: {}, to: { couldNotResolve: true } },
    { name: 'tests-are-not-imported', severity: 'error', from: { pathNot: ['\\.(test|fixture)\\.ts$', '^tests/(check|soak)/'] }, to: { path: '\\.(test|fixture)\\.ts$' } },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    // Modules as users write them, for libraries that are put beside them.
    exclude: { path: '^tests/(libraries|services)/.*\\.mjs$|^tests/services/[^/]+/lib/' },
    skipAnalysisNotInRules: true,
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default', 'types'] },
  },
};
