/** Writes the outcome of each test to a file, for the check. */
import { writeFileSync } from 'node:fs';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import type { Outcome } from './outcome.ts';

type Errors = readonly { readonly name?: string | undefined }[];

const namesOf = (errors: Errors): string[] => errors.map(({ name = 'Error' }) => name);

const ofTest = (test: TestCase): Outcome => {
  const { state, errors = [] } = test.result();
  return {
    project: test.project.name,
    file: test.module.relativeModuleId,
    test: test.fullName,
    // A test that never finished has not passed.
    state: state === 'pending' ? 'failed' : state,
    took: test.diagnostic()?.duration ?? 0,
    tags: test.tags,
    errors: namesOf(errors),
  };
};

const ofModule = (module: TestModule): Outcome[] => {
  const errors: Errors = [
    ...module.errors(),
    ...[...module.children.allSuites()].flatMap((suite) => suite.errors()),
  ];
  const { project, relativeModuleId: file } = module;
  const itself: Outcome = {
    project: project.name,
    file,
    test: '',
    state: 'failed',
    took: 0,
    tags: [],
    errors: namesOf(errors),
  };
  return [...[...module.children.allTests()].map(ofTest), ...(errors.length > 0 ? [itself] : [])];
};

export class OutcomeReporter implements Reporter {
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    writeFileSync(this.#path, JSON.stringify(modules.flatMap(ofModule)));
  }
}
