// The search box hides the entries that don't contain every word of the query. Unlike the find command of some
// browsers, it also searches the text of collapsed operations.
const search = document.getElementById("search");
const matches = document.getElementById("matches");

function filter() {
  const words = search.value.toLowerCase().match(/\S+/g) ?? [];
  const searching = words.length > 0;

  for (const entry of document.querySelectorAll(".entry")) {
    const text = `${entry.id} ${entry.textContent}`.toLowerCase();
    entry.hidden = !words.every((word) => text.includes(word));
  }
  for (const section of document.querySelectorAll("section")) {
    section.hidden = searching && !section.querySelector(".entry:not([hidden])");
  }
  for (const chapter of document.querySelectorAll(".chapter")) chapter.open = searching;

  const count = document.querySelectorAll(".entry:not([hidden])").length;
  matches.textContent = searching ? `Matches: ${count}` : "";
}

search.hidden = false;
search.addEventListener("input", () => {
  filter();
  scrollTo(0, 0);
});

// A link's target may be hidden, so following a link ends the search.
document.addEventListener("click", (event) => {
  const link = event.target.closest("a");
  if (!link) return;
  if (search.value) {
    search.value = "";
    filter();
  }
  reveal(link.hash);
});

function reveal(hash) {
  const chapter = document.getElementById(hash.slice(1))?.closest(".chapter");
  if (chapter) chapter.open = true;
}

reveal(location.hash);
document.getElementById("hub").textContent = `hub=${location.origin}`;
