/** More would be too many columns. Only servers that were recorded can have so many, or be so far apart. */
const MOST_ENTRIES = 200;

const LEGEND = [
    ["committed", "a", "committed"],
    ["", "a", "not known to be committed"],
    ["unforced", "a", "not on disk yet: a crash loses it"],
    ["", "⚙", "the list of servers"],
    ["", "–", "a new leader's empty entry"],
];

/** The logs of all servers, one below the other, so that entries with the same index can be compared. */
class Logs {
    constructor(root) {
        this.root = root;
        this.newestAt = 0;
    }

    /** {@code isFlat} is true for anybody's Raft, whose entries have no kinds and no disk. */
    show(view, isFlat) {
        const servers = view.servers.filter(server => server.isObserved !== false);
        const end = Math.max(...servers.map(server => server.snapshot + server.log.length));
        const first = Math.max(1, end - MOST_ENTRIES, Math.min(...servers.map(server => server.snapshot)));
        const last = Math.max(first + (isEmbedded ? 2 : 7), end);
        const indexes = Array.from({length: last - first + 1}, (_, i) => first + i);
        const isScrolledBack = this.root.querySelector(".scroll")?.scrollLeft < this.newestAt - 1 && this.width === innerWidth;
        this.width = innerWidth;
        const occurs = ([, sign]) => servers.some(server => server.log.some(entry => entry.sign === sign));
        const rare = [["", MEMBER_SIGN, "a member publishes its name and URLs"], ["", UNKNOWN_SIGN, "written earlier"]];
        const legend = isFlat ? LEGEND.slice(0, 2) : [...LEGEND, ...rare.filter(occurs)];
        const lists = servers.flatMap(server => server.log.flatMap(entry => entry.members ? membersSign(entry.members) : []));
        this.spellsMembers = !live && serverNames.size === 0 && new Set(lists).size > 1;
        const isInUse = ([, sign], i) => i < 2 || !isEmbedded
            || (sign !== "a" && servers.some(server => server.log.some(entry => entrySign(entry) === sign)));
        fill(this.root,
            el("div", {class: "scroll", tabindex: "0", "data-key": "logs"},
                el("table", {"aria-label": "Logs of the servers"},
                    el("thead", {}, el("tr", {},
                        el("th", {scope: "col"}, "Logs"),
                        indexes.map(index => el("th", {scope: "col"}, String(index))),
                        el("th", {scope: "col", class: "state"}, view.isRecorded ? "committed" : "applied"))),
                    el("tbody", {}, servers.map(server => this.row(server, first, last, view))))),
            el("p", {class: "legend"},
                legend.filter(isInUse).map(([kind, sign, text]) => el("span", {class: sign === "a" ? null : "about-signs"}, el("span", {class: `entry term-1 ${kind}`}, sign), ` ${text}`)),
                this.spellsMembers && el("span", {}, "⚙123(4): S4 has no vote; ⚙123+124: joint"),
                el("span", {class: "about-terms"}, "colour and small number: term")),
            view.clients && !live && el("ul", {class: "requests", "aria-label": "Clients"}, view.clients.map(text => el("li", {}, text))));
        const scroll = this.root.querySelector(".scroll");
        const edge = Math.max(0, ...[...scroll.querySelectorAll("td.entry")].map(cell => cell.offsetLeft + cell.offsetWidth));
        this.newestAt = Math.min(edge + 20, scroll.scrollWidth) - scroll.clientWidth;
        if (!isScrolledBack) {
            scroll.scrollLeft = this.newestAt;
        }
    }

    row(server, first, last, view) {
        const cells = [];
        if (server.snapshot >= first) {
            cells.push(el("td", {
                class: `snapshot ${termClass(server.snapshotTerm)}`,
                colspan: String(server.snapshot - first + 1),
                title: `A snapshot has replaced the entries up to ${server.snapshot}`,
            }, server.snapshot - first > 0 ? unexplained.includes("snapshots") ? "discarded" : "snapshot" : "▤"));
        }
        for (const entry of server.log.filter(({index}) => index >= first)) {
            const committed = server.running && entry.index <= server.commitIndex;
            const text = entryText(entry);
            const life = live?.recording?.lifeOf(entry);
            cells.push(el("td", {
                "data-key": `entry${entry.index}`,
                "data-life": life && (life === live.lifePanel.life ? "shown" : "known"),
                onclick: life && (() => live.lifePanel.open(life.steps[0])),
                class: `entry ${termClass(entry.term)}${committed ? " committed" : ""}${entry.forced ? "" : " unforced"}`,
                title: `${entry.index}, term ${entry.term}: ${text}${committed ? ", committed" : ""}${entry.forced ? "" : ", not durable"}`,
            },
            el("span", {"aria-hidden": "true"}, entrySign(entry), this.spellsMembers && entry.members && membersSign(entry.members), el("sub", {}, String(entry.term))),
            unseen(`${text}, term ${entry.term}${committed ? ", committed" : ""}${entry.forced ? "" : ", not durable"}`)));
        }
        const empty = last - Math.max(first - 1, server.snapshot + server.log.length);
        for (let i = 0; i < empty; i++) {
            cells.push(el("td"));
        }
        return el("tr", {data: {role: shownRole(server)}},
            el("th", {scope: "row"}, `${nameOf(server.id)} `, el("small", {}, stateText(server))),
            cells,
            el("td", {class: "state"}, server.running ? server.state?.slice(-8).join(" ") || "nothing" : ""));
    }
}
