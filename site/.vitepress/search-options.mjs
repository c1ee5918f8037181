/** How the site ranks the hits of a search. VitePress sends the function to the browser as text, so it can use nothing from outside. */
export const SEARCH_OPTIONS = {
  fuzzy: 0.2,
  prefix: true,
  boost: { title: 4, text: 2, titles: 1 },
  // Most readers look for a guide. The long lists of the reference have nearly every word.
  boostDocument: (id) => (/\/docs\/(starting|testing|operating)\//.test(id) ? 1 : 0.4),
};
