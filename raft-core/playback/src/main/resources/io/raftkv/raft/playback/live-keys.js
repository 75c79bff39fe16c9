/** The keys that each server of a local cluster has in its store now, side by side. */
class LiveKeys {
    static BETWEEN_READS = 250;

    constructor(live) {
        this.live = live;
        this.overview = {troubles: {}, rows: [], count: 0};
        this.prefix = el("input", {"aria-label": "Show the keys that begin with", placeholder: "keys that begin with", "data-key": "prefix"});
        this.servers = el("tr", {}, el("td", {}, this.prefix));
        this.rows = el("tbody");
        this.root = el("div", {class: "keys", tabindex: "0", "data-key": "keys"},
            el("table", {"aria-label": "The keys at each server"}, el("thead", {}, this.servers), this.rows));
        if (!live.isOwnRaft) {
            this.read();
        }
    }

    /** Large values take long to read, and then the pause is longer, too. */
    async read() {
        const begun = Date.now();
        if (!document.hidden && !this.live.lost) {
            this.overview = await this.live.command("keys", this.prefix.value).then(JSON.parse, () => ({troubles: {}, rows: [], count: 0}));
            this.show();
        }
        setTimeout(() => this.read(), LiveKeys.BETWEEN_READS + Math.min(1000, Date.now() - begun));
    }

    show() {
        const {troubles, rows, count} = this.overview;
        const servers = this.live.servers.map(server => {
            const name = nameOf(server.id);
            const condition = this.live.lost ? "unknown" : !server.running ? "down" : this.live.isPaused(server) ? "paused" : "";
            return {name, trouble: troubles[name], silence: condition || (troubles[name] === undefined ? "…" : troubles[name] && "no answer")};
        });
        const heads = JSON.stringify(servers);
        if (heads !== this.heads) { // the field for the prefix must stay in place
            this.heads = heads;
            this.servers.querySelectorAll("th").forEach(head => head.remove());
            this.servers.append(...servers.map(({name, trouble, silence}) =>
                el("th", {scope: "col", title: trouble || null}, name, silence && el("small", {}, ` ${silence}`))));
        }
        const reason = servers.find(({trouble, silence}) => trouble && silence === "no answer");
        const note = servers.every(({silence}) => silence) ? reason?.trouble
            : rows.length === 0 ? "no keys"
                : count > rows.length && `These are the first ${rows.length} of ${count} keys. Type a prefix to see others.`;
        fill(this.rows,
            !this.live.lost && rows.map(({key, values}) => el("tr", {"data-key": `key ${key}`},
                el("th", {scope: "row"}, el("span", {class: "value"}, key)),
                LiveKeys.cells(servers, values))),
            note && el("tr", {"data-key": "note"}, el("td", {colspan: String(servers.length + 1), class: "quiet"}, note)));
    }

    /** Neighbours that agree share a cell, so that a long value has room. */
    static cells(servers, values) {
        const runs = [];
        for (const {name, silence} of servers) {
            const value = silence ? null : values[name];
            if (runs.length === 0 || runs.at(-1).value !== value) {
                runs.push({value, names: []});
            }
            runs.at(-1).names.push(name);
        }
        return runs.map(({value, names}) => el("td", {colspan: String(names.length), data: {servers: names.join(" ")}},
            typeof value === "string" && value !== "" ? el("span", {class: "value"}, value)
                : el("span", {class: "quiet"}, value === null ? "?" : value === "" ? "empty" : "absent")));
    }
}
