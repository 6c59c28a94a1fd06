// The server gives the focus to a new page's heading, or to a new dialog, a round trip after it has shown them. Somebody who is typing
// there by then keeps the focus. Giving it back is not enough: a number field that was left rewrites its text.
const fields = "input, textarea, select, [role=combobox]";
const landings = "h1, .mud-focus-trap > .pointer-events-none[tabindex='-1']";
const focus = HTMLElement.prototype.focus;

function isTypingNear(element) {
  return document.activeElement?.matches(fields) && element.closest("main, .mud-dialog")?.contains(document.activeElement);
}

HTMLElement.prototype.focus = function (options) {
  if (!this.matches(landings) || !isTypingNear(this))
    focus.call(this, options);
};
