/** All that can be done with a server, beyond the buttons on its card. */
class ServerMenu {
    constructor(root, ring, play) {
        this.ring = ring;
        this.play = play;
        this.root = el("div", {class: "menu", role: "menu", hidden: true});
        this.root.addEventListener("focusout", event => {
            if (event.relatedTarget && !this.root.contains(event.relatedTarget)) {
                this.close();
            }
        });
        root.append(this.root);
        document.addEventListener("pointerdown", event => {
            if (!this.root.contains(event.target) && !event.target.closest?.(".more")) {
                this.close();
            }
        });
    }

    open(server, view) {
        const id = server.id;
        this.root.setAttribute("aria-label", `S${id}`);
        const others = view.servers.filter(other => other.id !== id);
        const free = [1, 2, 3, 4, 5, 6, 7].find(other => !view.servers.some(known => known.id === other));
        const item = (text, ...actions) => el("button", {
            type: "button",
            role: "menuitem",
            onclick: () => {
                this.close();
                actions.forEach(action => this.play.act(action));
                this.giveBackFocus(id);
            },
        }, text);
        const isAlone = others.every(other => isCut(view, id, other.id));
        fill(this.root,
            el("strong", {"aria-hidden": "true"}, `S${id}`),
            item("A client reads", `r${id}`),
            item("Crash", `x${id}`),
            server.slow ? item("The disk finishes all writes", `f${id}`) : item("Slow disk: writes wait", `w${id}`),
            item("Take a snapshot and compact the log", `k${id}`),
            server.role === "LEADER" && item("Hand over the leadership", `h${id}-0`),
            item(`Remove S${id} from the cluster`, `e${id}-${id}`),
            free && item(`Add a new server, S${free}`, `a${id}-${free}`),
            el("div", {class: "cables-of", role: "group", "aria-label": "Connections"},
                "Connections ",
                others.map(other => el("button", {
                    type: "button",
                    role: "menuitemcheckbox",
                    "aria-checked": String(!isCut(view, id, other.id)),
                    "aria-label": `Connection to S${other.id}`,
                    "data-key": `connection${other.id}`,
                    onclick: () => {
                        this.play.act(`${isCut(view, id, other.id) ? "j" : "u"}${id}-${other.id}`);
                        this.open(this.play.view.servers.find(({id: same}) => same === id), this.play.view); // often several are cut
                        this.root.querySelector(`[data-key=connection${other.id}]`).focus();
                    },
                }, `S${other.id}`))),
            isAlone
                ? item("Connect with all", ...others.map(other => `j${id}-${other.id}`))
                : item("Cut off from all", ...others.filter(other => !isCut(view, id, other.id))
                    .map(other => `u${id}-${other.id}`)));
        this.root.hidden = false;
        const place = this.ring.centreOf(id);
        const left = place.x > this.ring.width / 2 ? place.x - this.root.offsetWidth + this.ring.cardWidth / 2 : place.x - this.ring.cardWidth / 2;
        placeInWindow(this.root, left, place.y + this.ring.cardHeight / 2 + 4);
        this.root.querySelector("button").focus({preventScroll: true});
        this.root.onkeydown = event => this.move(event, id);
    }

    move(event, id) {
        const items = [...this.root.querySelectorAll("button")];
        const step = {ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1}[event.key];
        if (step) {
            items[(items.indexOf(document.activeElement) + step + items.length) % items.length].focus();
        } else if (event.key === "Escape") {
            this.close();
            this.giveBackFocus(id);
        } else if (event.key !== "Enter" && event.key !== " ") {
            return;
        }
        event.stopPropagation();
        if (step) {
            event.preventDefault();
        }
    }

    close() {
        this.root.hidden = true;
    }

    giveBackFocus(id) {
        const button = document.querySelector(`[data-key=more${id}]`) ?? document.querySelector(`[data-key=timer${id}]`);
        button?.focus(); // a server that is down can only be restarted
    }
}
