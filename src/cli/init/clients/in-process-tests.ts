/** Recognises tests that call or start the application themselves, and so cannot be recorded. */
import { readText } from './client-files.ts';

const TEST_PATH = /(^|[/._-])(tests?|specs?|e2e|conftest)[/._-]|Tests?[./]/;
const SOURCE_FILE = /\.([cm]?[jt]sx?|py|rb|go|java|kt|cs|php|exs|rs)$/;
const MOST_FILES = 2_000;

const TOOLS: Readonly<Record<string, RegExp>> = {
  "Nest's testing module": /\.(getHttpServer|createNestApplication)\b/,
  // supertest takes an address too, so its argument must be made by a call, or be an imported app.
  supertest:
    /^(?=.*["']supertest["'])(?=.*(\b(request|supertest|agent)\(\s*(require|\w*[aA]pp(\.callback)?)\(|\bimport [^;'"]*\b(app|server)\b[^;'"]*from|\b(app|server)\b[ }]*= (await |require\(|\w*(App|Server|express)\()))/s,
  '`inject`': /\b(app|server|fastify)\.inject\(/,
  "Django's test client":
    /^(?=.*\b(django|rest_framework)\b)(?=.*(\bclient\.(get|post)\(|\b(APIClient|RequestFactory)\b))/s,
  '`test_client`': /\.test_client\(/,
  TestClient: /\b(TestClient|ASGITransport)\(/,
  httptest: /\bhttptest\.New(Recorder|Request|Server)\(/,
  'the test helpers of Rails or Rack':
    /ActionDispatch::IntegrationTest|type: :(request|controller)|Rack::Test/,
  "Spring's test context": /\bMockMvc\b|@SpringBootTest/,
  WebApplicationFactory: /\bWebApplicationFactory\b/,
  'the HTTP tests of Laravel or Symfony':
    /->(get|post)Json\(|\$this->(get|post)\(['"]\/|\bWebTestCase\b/,
  ConnTest: /\bPhoenix\.ConnTest\b/,
};

export const inProcessToolIn = (code: string): string | undefined =>
  Object.entries(TOOLS).find(([, sign]) => sign.test(code))?.[0];

/** A sentence on the first such test, if the project has one. */
export const inProcessTestsNote = (paths: readonly string[]): string | undefined => {
  const tests = paths.filter((path) => SOURCE_FILE.test(path) && TEST_PATH.test(path));
  for (const path of tests.slice(0, MOST_FILES)) {
    const tool = inProcessToolIn(readText(path) ?? '');
    if (tool)
      return `Found no tests that can be recorded. Tests such as ${path} run your application inside their own process, with ${tool}.`;
  }
  return undefined;
};
