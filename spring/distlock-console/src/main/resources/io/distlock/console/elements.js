// Creates and updates elements. Data from the application is only ever shown as text, never parsed as markup.

export const ROWS = 100; // that are shown at once

/** An element with attributes and children; strings among them become text. Functions are listeners, as in {onclick: ...}. */
export function element(tag, attributes = {}, ...children) {
    const made = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) {
        if (typeof value === 'function') {
            made.addEventListener(name.slice(2), value);
        } else if (value === true) {
            made.setAttribute(name, '');
        } else if (value !== false && value !== undefined && value !== null) {
            made.setAttribute(name, value);
        }
    }
    made.append(...children.flat().filter(child => child !== null && child !== undefined && child !== ''));
    return made;
}

/** Changes a text only if it is another one: what somebody has marked stays marked. */
export function write(node, text) {
    if (node.textContent !== text) {
        node.textContent = text;
    }
}

/**
 * Shows items below a parent, one element each. An item that was there before keeps its element, and with it the focus.
 *
 * @param create makes {element, update(item)} for a new item
 */
export function showItems(parent, items, keyOf, create) {
    const before = parent.shown ?? new Map();
    const focused = document.activeElement;
    const shown = new Map();
    let place = parent.firstElementChild;
    for (const item of items) {
        const part = before.get(keyOf(item)) ?? create(item);
        part.update(item);
        shown.set(keyOf(item), part);
        if (part.element === place) {
            place = place.nextElementSibling;
        } else {
            parent.insertBefore(part.element, place);
        }
    }
    for (const [key, part] of before) {
        if (shown.get(key) !== part) {
            part.element.remove();
        }
    }
    parent.shown = shown;
    if (focused !== document.activeElement && parent.contains(focused)) {
        focused.focus({preventScroll: true});
    }
}

/** Makes an element look like a fresh one. Where both are alike the old one stays, with its listeners, its focus and what is marked in it. */
export function renew(old, fresh) {
    if (old.nodeName !== fresh.nodeName || old.childNodes.length !== fresh.childNodes.length) {
        old.replaceWith(fresh);
        return;
    }
    if (old.nodeType === Node.TEXT_NODE) {
        write(old, fresh.textContent);
        return;
    }
    for (const {name, value} of fresh.attributes) {
        if (name !== 'style' && old.getAttribute(name) !== value) {
            old.setAttribute(name, value);
        }
    }
    if (old.style.cssText !== fresh.style.cssText) {
        old.style.cssText = fresh.style.cssText;
    }
    const parts = [...fresh.childNodes]; // those that are taken over leave their parent
    [...old.childNodes].forEach((child, index) => renew(child, parts[index]));
}

/** Replaces the children of an element. Those that are alike stay, so that a button keeps its focus across refreshes. */
export function showParts(parent, parts) {
    const fresh = parts.filter(part => part);
    if (fresh.length === parent.children.length) {
        [...parent.children].forEach((child, index) => renew(child, fresh[index]));
    } else {
        parent.replaceChildren(...fresh);
    }
}

export function notice(text, kind = '') {
    return element('p', {class: `notice ${kind}`}, text);
}

/** What is shown instead of a table without rows. */
export function emptyState(title, ...advice) {
    return element('div', {class: 'empty'}, element('h2', {}, title), advice.map(line => element('p', {}, line)));
}

/** A list of names and values; what has no value is left out. */
export function facts(pairs) {
    return element('dl', {class: 'facts'}, pairs
        .filter(([, value]) => value !== undefined && value !== null && value !== '')
        .map(([name, value]) => element('div', {}, element('dt', {}, name), element('dd', {}, value))));
}

export function moreButton(shown, all, onclick) {
    return all <= shown ? null : element('p', {class: 'more'},
        `${shown.toLocaleString('en')} of ${all.toLocaleString('en')} are shown. `,
        element('button', {type: 'button', onclick}, `Show ${Math.min(ROWS, all - shown)} more`));
}
