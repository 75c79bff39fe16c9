/** The mistakes that can be planted. The core of the page contains them all, and a run switches one on. */
class Mistakes {
    constructor(list) {
        this.list = list;
    }

    find(id) {
        return this.list.find(mistake => mistake.id === id);
    }

    /** What the mistake changes in the source: the correct lines, and the wrong ones. */
    static changes(mistake) {
        const lines = (text, sign, kind) => text.split("\n").filter(line => line.trim() !== "").map(line =>
            el("span", {class: `line ${kind}`, data: {number: sign}}, line.trim(), "\n"));
        return mistake.changes.map(change => el("figure", {},
            el("figcaption", {}, `${change.type}.java`),
            el("pre", {}, el("code", {}, lines(change.correct, "−", "correct"), lines(change.wrong, "+", "wrong")))));
    }
}
