/** The properties with which each element was last described. */
const described = new WeakMap();

/** Creates an element. Properties beginning with "on" are listeners, "data" and "style" are objects, null is left out. */
function el(tag, properties = {}, ...children) {
    const element = document.createElement(tag);
    described.set(element, properties);
    for (const [name, value] of Object.entries(properties)) {
        if (value === null || value === undefined || value === false) {
            continue;
        } else if (name.startsWith("on")) {
            element[name] = value;
        } else if (name === "data") {
            Object.assign(element.dataset, value);
        } else if (name === "style") {
            Object.entries(value).forEach(([property, text]) => element.style.setProperty(property, text));
        } else {
            element.setAttribute(name, value === true ? "" : value);
        }
    }
    element.append(...children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false));
    return element;
}

/**
 * Makes the content of an element look like these children. Nodes that are there already are updated and not replaced, so a
 * click in progress, the focus, a selection and scroll positions survive. Items of a list that changes need a data-key.
 */
function fill(element, ...children) {
    const key = element.contains(document.activeElement) ? document.activeElement.dataset.key : undefined;
    updateChildren(element, el("div", {}, children.flat(Infinity).filter(child => child)));
    if (key && !element.contains(document.activeElement)) {
        element.querySelector(`[data-key="${CSS.escape(key)}"]`)?.focus({preventScroll: true});
    }
}

function updateChildren(parent, wanted) {
    const identity = node => `${node.nodeName} ${node.dataset?.key ?? node.classList?.[0]}`;
    const unused = Map.groupBy(parent.childNodes, identity);
    const nodes = [...wanted.childNodes].map(node => {
        const existing = unused.get(identity(node))?.shift();
        return existing ? updateNode(existing, node) : node;
    });
    [...unused.values()].flat().forEach(node => node.remove());
    let next = parent.firstChild;
    for (const node of nodes) {
        if (node === next) {
            next = next.nextSibling;
        } else {
            parent.insertBefore(node, next);
        }
    }
}

function updateNode(node, wanted) {
    if (node instanceof Text) {
        if (node.data !== wanted.data) {
            node.data = wanted.data;
        }
        return node;
    }
    const [before, after] = [described.get(node) ?? {}, described.get(wanted) ?? {}];
    described.set(node, after);
    Object.keys({...before, ...after}).filter(name => name.startsWith("on")).forEach(name => node[name] = wanted[name]);
    if (node instanceof HTMLDetailsElement && before.open === after.open) {
        wanted.open = node.open; // as the reader has left it
    }
    node.getAttributeNames().filter(name => !wanted.hasAttribute(name)).forEach(name => node.removeAttribute(name));
    for (const {name, value} of wanted.attributes) {
        if (node.getAttribute(name) !== value) {
            node.setAttribute(name, value);
        }
    }
    updateChildren(node, wanted);
    return node;
}

/** Whether the reader holds a control down. If it moved or vanished now, the click would be lost. */
function isPressing() {
    return document.querySelector(":is(button, summary, td.entry):active") !== null;
}

/** Puts a pop-up at a point of its parent, or as near to it as the window allows. */
function placeInWindow(popUp, left, top) {
    const parent = popUp.parentElement.getBoundingClientRect();
    const {clientWidth, clientHeight} = document.documentElement;
    popUp.style.left = `${Math.max(4, Math.min(parent.left + left, clientWidth - popUp.offsetWidth - 4))}px`;
    popUp.style.top = `${Math.max(4, Math.min(parent.top + top, clientHeight - popUp.offsetHeight - 4))}px`;
}

/** A name for a button that shows only a sign. */
function named(name) {
    return {title: name, "aria-label": name};
}

/** A text for those who cannot see what it describes. */
function unseen(...text) {
    return el("span", {class: "unseen"}, text);
}

/**
 * A link to another page. Published pages are beside each other. A page on a disk may be in any of these places, or not be
 * built yet; then {@code missing} is shown, a dialog that says how to build it.
 */
function pageLink(text, places, missing) {
    return el("a", {
        href: places[0],
        onclick: async event => {
            if (location.protocol !== "file:" || event.ctrlKey || event.metaKey || event.shiftKey) {
                return;
            }
            event.preventDefault();
            for (const place of places) {
                if (await isThere(place)) {
                    location.href = place;
                    return;
                }
            }
            missing.showModal();
        },
    }, text);
}

/** Whether a page can be loaded. On a disk, no other way tells it. */
async function isThere(url) {
    const probe = el("object", {type: "text/html", class: "unseen", "aria-hidden": "true"});
    probe.data = url;
    const loaded = new Promise(resolve => {
        probe.onload = () => resolve(true);
        probe.onerror = () => resolve(false);
    });
    document.body.append(probe);
    const answer = await loaded;
    probe.remove();
    return answer;
}

/** The class that gives something the colour of a term. Colours repeat after eight terms; the number is always beside them. */
function termClass(term) {
    return term === 0 ? "term-0" : `term-${(term - 1) % 8 + 1}`;
}
