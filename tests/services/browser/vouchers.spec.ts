/** The suite that browser.e2e.test.ts runs with Playwright, as the command of `--client`. */
import { test } from '@playwright/test';
import { redeemVoucher } from './journey.fixture.ts';

test('Ann redeems her voucher', ({ page }) => redeemVoucher(page));
