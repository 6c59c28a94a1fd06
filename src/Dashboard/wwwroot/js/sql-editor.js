// The SQL editor: line numbers, Ctrl+Enter, and the position of an error. The draft survives visits to other pages, but not a reload:
// statements can have secrets, so they are not stored.
let draft = "";
let appliedInitial = null;

customElements.define("sql-editor", class extends HTMLElement {
  static observedAttributes = ["initial", "error"];
  #area;
  #gutter;

  // Blazor adds the children after the element.
  connectedCallback() {
    if (this.querySelector("textarea"))
      this.#start();
    else
      new MutationObserver((_, observer) => {
        observer.disconnect();
        this.#start();
      }).observe(this, { childList: true });
  }

  attributeChangedCallback(name) {
    if (!this.#area)
      return;
    if (name === "initial")
      this.#applyInitial();
    else
      this.#number(parseInt(this.getAttribute("error"), 10));
  }

  get name() {
    return this.getAttribute("name");
  }

  // The text to run. Blanks replace the text before a selection, so that the positions of errors refer to the editor.
  get value() {
    const { value, selectionStart, selectionEnd } = this.#area;
    const selected = value.slice(selectionStart, selectionEnd);
    return selected.trim() ? value.slice(0, selectionStart).replace(/[^\n]/g, " ") + selected : value;
  }

  // Unlike an assignment, the command can be undone.
  replace(text) {
    this.#area.focus();
    this.#area.select();
    if (!document.execCommand("insertText", false, text))
      this.#area.value = text;
    this.#edited();
  }

  moveTo(position) {
    const [line, column] = position.split(":").map(Number);
    const index = this.#area.value.split("\n").slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, column - 1);
    this.#area.setSelectionRange(index, index);
    this.#area.focus();
    this.#area.scrollTop = (line - 3) * parseFloat(getComputedStyle(this.#area).lineHeight);
  }

  #start() {
    this.#area = this.querySelector("textarea");
    this.#gutter = this.querySelector(".sql-gutter");
    this.#area.value ||= draft;
    this.#area.addEventListener("input", () => this.#edited());
    this.#area.addEventListener("scroll", () => this.#gutter.scrollTop = this.#area.scrollTop);
    this.#area.addEventListener("keydown", event => {
      if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey))
        return;
      event.preventDefault();
      this.#area.form.requestSubmit();
    });
    this.#applyInitial();
    this.#edited();
  }

  // Each link fills the editor once, so that the back button does not discard the changes to its text.
  #applyInitial() {
    const initial = this.getAttribute("initial");
    if (initial && initial !== appliedInitial) {
      this.#area.value = initial;
      this.#edited();
    }
    appliedInitial = initial;
  }

  #edited() {
    draft = this.#area.value;
    this.#number(NaN);
  }

  #number(errorLine) {
    const numbers = draft.split("\n").map((_, index) => `${index + 1}\n`);
    if (numbers[errorLine - 1]) {
      const mark = Object.assign(document.createElement("mark"), { textContent: numbers[errorLine - 1] });
      this.#gutter.replaceChildren(numbers.slice(0, errorLine - 1).join(""), mark, numbers.slice(errorLine).join(""));
    } else {
      this.#gutter.textContent = numbers.join("");
    }
    this.#gutter.scrollTop = this.#area.scrollTop;
  }
});

document.addEventListener("click", ({ target }) => {
  const { sql, sqlPosition } = target.closest?.("[data-sql], [data-sql-position]")?.dataset ?? {};
  if (sql)
    document.querySelector("sql-editor")?.replace(sql);
  else if (sqlPosition)
    document.querySelector("sql-editor")?.moveTo(sqlPosition);
  else if (target.closest?.("a[href*='sql=']"))
    appliedInitial = null;
});
