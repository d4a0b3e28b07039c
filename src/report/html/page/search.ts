/**
 * Browser code of the HTML report: adds a search field above the list of runs. It hides every run
 * whose row lacks one of the typed words, and the groups that are then empty.
 */

const hideUnless = (selector: string, isShown: (element: HTMLElement) => boolean): void => {
  for (const element of document.querySelectorAll<HTMLElement>(selector)) {
    element.hidden = !isShown(element);
  }
};

export const addSearch = (): void => {
  if (!document.querySelector('.group, #skipped')) return;
  const field = Object.assign(document.createElement('input'), {
    type: 'search',
    placeholder: 'Find a run',
    ariaLabel: 'Find a run',
  });
  const noMatchNote = Object.assign(document.createElement('p'), {
    className: 'about',
    textContent: 'No run matches.',
    hidden: true,
  });
  field.addEventListener('input', () => {
    const words = field.value.toLowerCase().split(/\s+/);
    const matches = (row: Element): boolean => {
      const text = row.querySelector('summary')?.textContent.toLowerCase() ?? '';
      return words.every((word) => text.includes(word));
    };
    hideUnless('.group .run, #skipped', matches);
    hideUnless(
      '.group .card, .group',
      (parent) => parent.querySelector('.run:not([hidden])') !== null,
    );
    hideUnless('#answer', () => field.value.trim() === '');
    noMatchNote.hidden = document.querySelector(':is(.group, #skipped):not([hidden])') !== null;
  });
  document.querySelector('.top')?.append(field);
  document.querySelector('main')?.append(noMatchNote);
};
