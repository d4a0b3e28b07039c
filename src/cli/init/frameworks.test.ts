import { expect, it } from 'vitest';
import { readConfiguration } from '../configuration/read-configuration.ts';
import { useWorkingFolder } from '../working-folder.fixture.ts';
import { checkedInit } from './checked-init.fixture.ts';
import { type Files, writeProject } from './folder.fixture.ts';

useWorkingFolder();

const initIn = (files: Files) => {
  writeProject(files);
  const text = checkedInit();
  return { text, flags: readConfiguration([]).flags };
};

const GO_MOD = { 'go.mod': 'module example.test/shop/v2\nrequire github.com/jackc/pgx/v5 v5.7.0' };
const SERVE = 'http.ListenAndServe(address, nil)';
const main = (...lines: string[]): string => `package main\nfunc main() {\n${lines.join('\n')}\n}`;

it('builds a Go service once, and finds its migration among its arguments', () => {
  const { flags } = initIn({
    ...GO_MOD,
    'main.go': main('if os.Args[1] == "migrate" {}', 'os.Getenv("PORT")', SERVE),
  });
  expect(flags).toEqual({
    build: 'go build -o bin/shop .',
    process: { web: 'bin/shop' },
    setup: 'bin/shop migrate',
    on: 'postgresql',
  });
});

it('tells the server of a Go module from its worker, its migration and its tools', () => {
  const imports = 'import "example.test/shop/v2/internal/routes"\n';
  const { text, flags } = initIn({
    ...GO_MOD,
    'cmd/admin/main.go': imports + main(),
    'cmd/api/main.go': imports + main(),
    'cmd/migrate/main.go': main('switch os.Args[1] { case "up": }'),
    'cmd/worker/main.go': main(SERVE),
    'examples/server/main.go': main(SERVE),
    'internal/routes/routes.go': `${SERVE}\nA string \`env:"HTTP_ADDR"\`\nB string \`env:"DB_DSN"\``,
  });
  expect(flags.process).toEqual({ web: 'bin/api', worker: 'bin/worker' });
  expect(flags).toMatchObject({
    build: expect.stringMatching(/cmd\/api && .*cmd\/worker && .*cmd\/migrate$/),
    setup: 'bin/migrate up',
    env: { HTTP_ADDR: ':{listen}', DB_DSN: expect.stringContaining('{port}') },
  });
  expect(text).toContain('Left out ./cmd/admin.');
});

it.each([
  ['flag.IntVar(&port, "port", 4000, "")', 'bin/shop --port={listen}'],
  [
    'flag.String("addr", ":80", "")\nswitch flag.Arg(0) { case "serve": }',
    'bin/shop --addr=:{listen} serve',
  ],
  [
    'rootCmd := &cobra.Command{Use: "server"}\nc := &cobra.Command{Use: "web"}\nc.Flags().Int("port", 80, "")',
    'bin/shop web --port={listen}',
  ],
  ['"github.com/urfave/cli"\nCommands: []*cli.Command{{Name: "start"}}', 'bin/shop start'],
  ['os.Getenv("DB_PORT")\nswitch mode { case "server": }', 'bin/shop'],
])('starts a Go program that has %j', (code, web) => {
  const { text, flags } = initIn({ ...GO_MOD, 'main.go': main(code, SERVE) });
  expect(flags.process).toEqual({ web });
  expect(text.includes('Found no variable or option for its port')).toBe(!web.includes('{listen}'));
});

it.each([
  ['bin/shop --quiet', 'go build -o bin/shop .'],
  ['go run .', undefined],
])('builds Go for a Procfile with `%s` only if that starts the result', (web, build) => {
  const { text, flags } = initIn({
    ...GO_MOD,
    Procfile: `web: ${web}`,
    'main.go': main(SERVE),
    'tables.go': '//go:build migrate\nCREATE TABLE',
  });
  expect(flags.build).toBe(build);
  expect(text.includes('let the test build your programs once')).toBe(build === undefined);
  expect(text).toContain('Found nothing that creates the tables');
});

it('sets the variable from which Viper takes the port', () => {
  const code = main('viper.AutomaticEnv()', 'viper.GetString("listen_addr")', SERVE);
  expect(initIn({ ...GO_MOD, 'main.go': code }).flags.env).toEqual({ LISTEN_ADDR: ':{listen}' });
});

it('takes no Go program for a service unless it opens a port', () => {
  writeProject({ ...GO_MOD, 'main.go': main(`// ${SERVE}`) });
  expect(checkedInit()).toContain('Found no command');
});

const installed = (files: Files, ...libraries: string[]): Files => ({
  '.venv/bin/python': '',
  '.venv/pyvenv.cfg': '',
  ...Object.fromEntries(
    [
      ...Object.entries(files),
      ...libraries.map((one) => [`${one}-1.0.dist-info/METADATA`, '']),
    ].map(([path, text]) => [`.venv/lib/python3.15/site-packages/${path}`, text]),
  ),
});

const ENTRY = `from django.core.wsgi import get_wsgi_application
os.environ.setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")
application = get_wsgi_application()`;

it('starts a Django project that is only in a virtual environment', () => {
  const files = {
    'shop/wsgi.py': ENTRY,
    'shop/__main__.py': 'execute_from_command_line(sys.argv)',
    'shop/celery_app.py': 'app = Celery("shop")',
    'shop/settings.py': ['HOST', 'PORT', 'TYPE'].map((one) => `getenv("SHOP_DB_${one}")`).join(),
    'forms/testapp/wsgi.py': ENTRY,
  };
  const { text, flags } = initIn(installed(files, 'gunicorn', 'celery', 'redis', 'psycopg_binary'));
  expect(flags).toMatchObject({
    process: {
      web: '.venv/bin/gunicorn shop.wsgi --bind 127.0.0.1:$PORT',
      worker: '.venv/bin/celery -A shop.celery_app worker --concurrency 1',
    },
    setup: '.venv/bin/python -m shop migrate',
    data: 'postgresql',
    env: { DJANGO_SETTINGS_MODULE: 'shop.settings', SHOP_DB_PORT: '{data.port}' },
  });
  expect(text).toContain('The package also reads SHOP_DB_TYPE, whose');
});

it.each<[string, Files, string]>([
  [
    'uvicorn',
    installed({ 'shop/asgi.py': ENTRY }, 'uvicorn'),
    '.venv/bin/uvicorn shop.asgi:application --port $PORT',
  ],
  ['no environment', {}, 'python3 -m django runserver --noreload 127.0.0.1:$PORT'],
])("runs a Django package with the team's settings and %s", (_, files, web) => {
  const { flags } = initIn({
    ...files,
    'requirements.txt': 'shop[postgres]',
    'ours.py': 'from shop.settings import *\nALLOWED_HOSTS = ["*"]',
  });
  expect(flags).toMatchObject({
    process: { web },
    setup: expect.stringMatching(/ -m django migrate$/),
    env: { DJANGO_SETTINGS_MODULE: 'ours' },
  });
});

it.each<[Files, string]>([
  [installed({ 'shop/wsgi.py': ENTRY }), 'Found no module with its settings'],
  [{ 'requirements.txt': 'shop[postgres]' }, 'Install it into .venv'],
  [{ 'a.cfg': '', ...installed({ 'a/wsgi.py': ENTRY, 'b/wsgi.py': ENTRY }) }, 'Found no command'],
])('says what it cannot know about a Django package (%#)', (files, sentence) => {
  writeProject(files);
  expect(checkedInit()).toContain(sentence);
});
