import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isCommandOfPackageManager, registriesOf } from './package-downloads.ts';

it.each([
  ['/usr/local/go/bin/go run . ', true],
  ['npm exec tsx web.ts ', true],
  ['node /home/ann/.yarn/releases/yarn-4.5.0.cjs install ', true],
  ['/shop/.venv/bin/python3.12 -m pip install redis ', true],
  [
    'java -classpath /shop/gradle/wrapper/gradle-wrapper.jar org.gradle.wrapper.GradleWrapperMain ',
    true,
  ],
  ['node go.js ', false],
  ['python worker.py pip ', false],
  ['/tmp/go-build1/b001/exe/shop ', false],
  ['java org.codehaus.plexus.classworlds.launcher.Launcher exec:java ', false],
])('takes "%s" for a package manager: %s', (command, expected) => {
  expect(isCommandOfPackageManager(command)).toBe(expected);
});

it('finds the repositories of a build, and no other address in its files', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rlc-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const pom = `<url>https://shop.test</url><api>https://api.test</api>
    <repository>
      <id>ours</id><url>http://nexus.test:8081/maven</url>
    </repository>`;
  writeFileSync(join(folder, 'pom.xml'), pom);
  writeFileSync(
    join(folder, 'build.gradle'),
    "maven {\n url 'https://gradle.test/m2' }\nurl 'https://db.test'",
  );
  expect(registriesOf(folder).filter(({ host }) => host.endsWith('.test'))).toEqual([
    { host: 'nexus.test', port: 8081 },
    { host: 'gradle.test', port: 443 },
  ]);
});
