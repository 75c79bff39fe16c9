/** Where the servers are, and the ways between them. */
class Ring {
    /** What the table of nextIndex and matchIndex adds to a card. */
    static INDEXES_HEIGHT = 42;

    constructor(root) {
        this.root = root;
    }

    /** Places the servers on an ellipse that fills the room there is. */
    layOut(servers) {
        const ids = servers.map(server => server.id);
        this.width = this.root.clientWidth;
        this.height = this.root.clientHeight;
        this.cardWidth = Math.min(154, Math.max(122, this.width * 0.27));
        this.cardHeight = 88;
        const margin = {x: this.cardWidth / 2 + 12, y: this.cardHeight / 2 + 23};
        const angles = ids.map((_, i) => (2 * Math.PI * i) / ids.length - Math.PI / 2);
        const lowest = Math.max(...angles.map(Math.sin));
        const widest = Math.max(...angles.map(Math.cos));
        this.places = new Map(ids.map((id, i) => [id, {
            x: this.width / 2 + (this.width / 2 - margin.x) * (Math.cos(angles[i]) / Math.max(widest, 0.1)),
            y: margin.y + (this.height - 2 * margin.y - 12) * ((Math.sin(angles[i]) + 1) / (lowest + 1 || 1)),
            height: this.heightOf(servers[i]),
        }]));
        if (this.isCrowded()) {
            if (this.width >= Math.ceil(ids.length / 2) * (this.cardWidth + 12)) {
                this.inTwoRows(ids, margin);
            } else {
                this.inTwoColumns(ids, margin);
            }
        }
        this.root.style.setProperty("--card-width", `${this.cardWidth}px`);
    }

    /** Whether two cards would touch if one of them led. The places must not change with the roles. */
    isCrowded() {
        const places = [...this.places.values()];
        return places.length > 3 && places.some((a, i) => places.slice(0, i).some(b =>
            Math.abs(a.x - b.x) < this.cardWidth + 4 && Math.abs(a.y - b.y) < this.cardHeight + Ring.INDEXES_HEIGHT / 2 + 4));
    }

    /** For a wide room: clockwise from the top left. */
    inTwoRows(ids, margin) {
        const upper = Math.floor(ids.length / 2);
        const spread = (i, count) => margin.x + ((this.width - 2 * margin.x) * i) / (count - 1);
        ids.forEach((id, i) => Object.assign(this.places.get(id), i < upper
            ? {x: spread(i, upper), y: margin.y + 4}
            : {x: spread(ids.length - 1 - i, ids.length - upper), y: this.height - margin.y - 4}));
    }

    /** For a narrow room: the first stays at the top, and the others follow clockwise at both sides. */
    inTwoColumns(ids, margin) {
        const rows = Math.floor(ids.length / 2);
        ids.slice(1).forEach((id, i) => Object.assign(this.places.get(id), {
            x: i < rows ? this.width - margin.x : margin.x,
            y: margin.y + ((this.height - 2 * margin.y) * (i < rows ? i + 1 : ids.length - 1 - i)) / rows,
        }));
    }

    /** The cards of candidates and leaders have more to show. */
    heightOf(server) {
        return this.cardHeight + (showsIndexes(server) ? Ring.INDEXES_HEIGHT : server.votes ? 14 : 0);
    }

    centreOf(id) {
        return this.places.get(id) ?? {x: this.width / 2, y: this.height / 2, height: 0};
    }

    /** A curve between two servers that bends towards the middle, so that it passes no other server. */
    curve(from, to) {
        const a = this.centreOf(from);
        const b = this.centreOf(to);
        const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
        const middle = {x: (a.x + b.x) / 2, y: (a.y + b.y) / 2};
        const control = {
            x: middle.x + (this.width / 2 - middle.x) * 0.75 - ((b.y - a.y) / length) * 34,
            y: middle.y + (this.height / 2 - middle.y) * 0.75 + ((b.x - a.x) / length) * 34,
        };
        const at = t => ({
            x: (1 - t) ** 2 * a.x + 2 * t * (1 - t) * control.x + t ** 2 * b.x,
            y: (1 - t) ** 2 * a.y + 2 * t * (1 - t) * control.y + t ** 2 * b.y,
        });
        const isFree = (point, card) => Math.abs(point.x - card.x) > this.cardWidth / 2 + 34
            || Math.abs(point.y - card.y) > card.height / 2 + 16;
        let begin = 0;
        let end = 1;
        while (begin < 0.5 && !isFree(at(begin), a)) {
            begin += 0.02;
        }
        while (end > 0.5 && !isFree(at(end), b)) {
            end -= 0.02;
        }
        return {at, begin, end, path: `M${a.x},${a.y} Q${control.x},${control.y} ${b.x},${b.y}`, head: this.head(at, b)};
    }

    /** The tip of an arrow where a curve reaches a server. */
    head(at, card) {
        let t = 1;
        while (t > 0.5 && Math.abs(at(t).x - card.x) < this.cardWidth / 2 + 3 && Math.abs(at(t).y - card.y) < card.height / 2 + 3) {
            t -= 0.01;
        }
        const tip = at(t);
        const behind = at(t - 0.03);
        const angle = Math.atan2(tip.y - behind.y, tip.x - behind.x);
        const corner = side => `${tip.x - 12 * Math.cos(angle + side)},${tip.y - 12 * Math.sin(angle + side)}`;
        return `M${tip.x},${tip.y} L${corner(0.45)} L${corner(-0.45)} Z`;
    }
}

function showsIndexes(server) {
    return server.peers?.length > 0 && !unexplained.includes("indexes");
}
