/** What a user does in vouchers.mjs, whether under Playwright's runner or during `--record`. */
import type { Page } from 'playwright-core';

/** A form sends these characters unchanged, so a search for them also finds a leaked body. */
export const PASSWORD = 'correct-horse-battery';

export const redeemVoucher = async (page: Page): Promise<void> => {
  await page.goto('/');
  await page.getByLabel('Name').fill('ann');
  await page.getByLabel('Password').fill(PASSWORD);
  await page.getByRole('button', { name: 'Log in' }).click();
  await page.getByRole('button', { name: 'Redeem' }).click();
  await page.getByRole('heading', { name: 'Thank you' }).waitFor();
};
