/** `npm run docs`: writes the parts of the manual that are generated from the source. */
import { readFileSync, writeFileSync } from 'node:fs';
import { writeSection } from '../../bench/harness/markdown.ts';
import { renderResults, storedResults } from '../../bench/lesson/page.ts';
import * as lostWrites from '../../bench/lost-writes/page.ts';
import { SCENARIOS } from '../../chaos/catalogue.ts';
import { renderConfigurationSchema } from '../../src/cli/configuration/json-schema.ts';
import { renderScenariosPage } from '../../src/report/scenarios/scenarios-page.ts';
import { PAGES_WITH_OUTCOMES, withOutcomes } from './outcome-tables.ts';
import { REFERENCE_PAGE, renderReferencePage } from './reference-page.ts';

writeFileSync(REFERENCE_PAGE, renderReferencePage());
writeFileSync('docs/configuration.schema.json', renderConfigurationSchema());
writeFileSync('docs/reference/scenarios.md', renderScenariosPage(SCENARIOS));
for (const path of PAGES_WITH_OUTCOMES) {
  writeFileSync(path, withOutcomes(readFileSync(path, 'utf8')));
}
writeSection('lesson', renderResults(storedResults()));
writeSection('lost-writes', lostWrites.renderResults(lostWrites.storedResults()));
