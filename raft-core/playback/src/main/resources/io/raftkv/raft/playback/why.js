/** What happened in the step that is shown, the rules that the servers applied, and the code that did it. */
class Why {
    constructor(root, play, rules, source, mistakes, openLesson) {
        this.openLesson = openLesson;
        this.mistakes = mistakes;
        this.root = root;
        this.play = play;
        this.rules = rules;
        this.source = source;
        this.isWhole = false;
    }

    /** Shows the last step, or what has happened since the moment {@code passedFrom} if several steps were taken at once. */
    show(passedFrom = null) {
        this.chosen = null;
        this.isWhole = false;
        this.passedFrom = passedFrom;
        this.root.querySelectorAll(".told, pre").forEach(part => part.scrollTop = 0);
        this.draw();
    }

    draw() {
        const {at, views, view} = this.play;
        if (this.passedFrom !== null && !view.broken) {
            fill(this.root, this.passage(this.passedFrom));
            return;
        }
        if (this.play.recording && at === 0) {
            fill(this.root, this.heading(this.play.recording, view));
            return;
        }
        if (at === 0 || this.isWelcoming) {
            fill(this.root, this.play.mistake ? this.planted(this.mistakes.find(this.play.mistake)) : this.welcome());
            return;
        }
        const steps = view.steps.filter(step => step.rules.length > 0 || step.answers.length > 0);
        const fired = steps.flatMap(step => [...new Set(step.rules)]
            .filter(name => Object.hasOwn(this.rules, name))
            .map(name => ({server: step.server, name})))
            .concat(this.chosen?.name ? [this.chosen] : [])
            .filter((rule, i, all) => all.findIndex(other => other.name === rule.name && other.server === rule.server) === i);
        const suspect = view.steps.find(step => step.suspect);
        const ran = (suspect ? [suspect] : view.steps).flatMap(step => step.ran ?? []).filter(method => this.source.executed(method));
        const knowsMethods = view.steps.some(step => step.ran);
        if (Object.hasOwn(this.rules, suspect?.brokenRule)) {
            this.chosen ??= {server: suspect.server, name: suspect.brokenRule};
        }
        this.chosen ??= knowsMethods ? ran[0] : Why.mainRule(fired);
        const method = this.chosen && (knowsMethods
            ? this.source.executed(this.chosen)
            : this.source.methodOf(this.rules[this.chosen.name], this.chosen.name, this.mistakes.find(this.play.mistake)));
        const told = [
            suspect && this.suspect(suspect.suspect),
            view.broken && el("div", {class: "broken", role: "alert"},
                el("h2", {}, view.broken.guarantee ? `${view.broken.guarantee} is broken` : "This must not happen"),
                el("p", {}, view.broken.what),
                this.play.recording ? this.backToCause() : el("p", {class: "buttons"},
                    el("button", {type: "button", "data-key": "shorten", onclick: () => this.play.shorten()}, "Leave out what does not matter"),
                    this.play.mistake && el("button", {
                        type: "button", "data-key": "correct", onclick: () => this.play.correct(),
                    }, "The same run without the mistake"))),
            !view.broken && this.play.mistake && el("p", {class: "planted"},
                "A rule is broken here: ", sentence(this.mistakes.find(this.play.mistake).title)),
            view.title !== "" && el("h2", {}, this.play.titleOf(at)),
            view.isRecorded && (view.now > 0 || view.steps[0]?.place) && el("p", {class: "quiet time"},
                [view.now > 0 && seconds(view), view.steps[0]?.place].filter(part => part).join(" · ")),
            view.said && this.paragraphs(view.said),
            this.play.isAtEnd && this.play.comparison && !view.broken && this.comparison(this.play.comparison),
            this.contents(view.steps[0]?.message),
            !view.isNewRun && this.changes(changes(views[at - 1], view)),
            view.steps.filter(step => step.printed?.length > 0).map(step =>
                el("pre", {class: "printed"}, el("b", {}, `${nameOf(step.server)} prints\n`), step.printed.join("\n"))),
            view.confirmed?.map(claim => el("p", {class: "confirmed"}, claim)),
            steps.map(step => step.answers.map(answer =>
                el("p", {class: "answer"}, `${nameOf(step.server)} answers its client: ${plain(answer)}`))),
            !knowsMethods && fired.length > 0
                && el("ol", {class: "rules", "aria-label": "Rules that were applied"}, fired.map(rule => this.rule(rule))),
            !view.isRecorded && fired.length === 0 && view.steps.length > 0 && el("p", {class: "quiet"}, withoutRule(views[at - 1], view)),
            this.play.recording && this.play.isAtEnd && this.explanation(this.play.recording.heading),
        ];
        fill(this.root,
            el("div", {class: "told"}, told.filter(part => part)),
            ran.length > 1 && el("p", {class: "methods", role: "group", "aria-label": "Methods that ran"}, ran.map((other, i) => el("button", {
                type: "button", "data-key": `method${i}`, "aria-pressed": String(other === this.chosen), onclick: () => this.choose(other),
            }, Source.isFile(other.type) ? other.method || other.type : `${other.type}.${other.method}`))),
            method && !isEmbedded && this.code(method));
        this.scrollToMarks();
    }

    comparison({guarantee, parting}) {
        return el("p", {class: "answer comparison"},
            el("b", {}, `Without the mistake, ${guarantee || "every guarantee"} holds in this run.`),
            parting && ` It ends here, because this step of the other run is now impossible: ${parting}.`);
    }

    /** The rule that says most about a step. What a follower does to its log matters more than its commit index. */
    static mainRule(fired) {
        return fired.find(rule => ["APPEND_ENTRIES_3", "APPEND_ENTRIES_4"].includes(rule.name))
            ?? fired.findLast(rule => !COMMON_RULES.has(rule.name)) ?? fired.at(-1);
    }

    /** The file and line that apply a rule, such as "Log.java:140". */
    placeOf(name) {
        const method = this.source.methodOf(this.rules[name], name);
        return method ? `${method.type}.java:${(method.at ?? method.begin) + 1}` : "";
    }

    /** Shows the code of a rule, or of a method that ran. */
    choose(chosen) {
        this.chosen = chosen;
        this.isWhole = false;
        this.draw();
        this.root.querySelector(".rules [aria-pressed=true]")?.scrollIntoView({block: "nearest"});
    }

    /** Scrolls the code, but not the page, until as many of the marked lines as possible are in view. */
    scrollToMarks() {
        const marks = [...this.root.querySelectorAll(".marked, .line.wrong")];
        if (marks.length > 0) {
            const code = marks[0].closest("pre");
            const bottom = marks.at(-1).offsetTop + marks.at(-1).offsetHeight;
            code.scrollTop = Math.min(marks[0].offsetTop - 20, bottom + 20 - code.clientHeight);
        }
    }

    suspect(text) {
        const failure = this.play.views.findIndex((view, at) => view.broken && at > this.play.at);
        return el("div", {class: "broken suspect", role: "alert"},
            el("div", {class: "buttons"}, el("h2", {}, "It goes wrong here"), failure >= 0 && el("button", {
                type: "button", "data-key": "failure", onclick: () => this.play.goTo(failure),
            }, "Jump to the failure")),
            el("p", {}, text));
    }

    backToCause() {
        const earlier = this.play.views.slice(0, this.play.at);
        const suspect = earlier.findIndex(view => view.steps.some(step => step.suspect));
        const cause = suspect >= 0 ? suspect : earlier.findLastIndex(view => view.steps.length > 0);
        return cause >= 0 && el("p", {class: "buttons"}, el("button", {
            type: "button", "data-key": "cause", onclick: () => this.play.goTo(cause),
        }, suspect >= 0 ? "Back to where it goes wrong" : "Back to the last step"));
    }

    /** After many steps at once: what they changed, and the moments that are worth a look. */
    passage(from) {
        const {actions, at, views} = this.play;
        const isAnyLost = actions.slice(from, at).some(action => action.startsWith("l"));
        const moments = Array.from({length: at - from}, (_, i) => from + i + 1)
            .map(moment => ({moment, text: newsOf(views[moment - 1], views[moment])}))
            .filter(({text}) => text !== "");
        return [
            el("h2", {}, isAnyLost ? "All messages have arrived or are lost" : "All messages have arrived"),
            this.changes(changes(views[from], views[at])),
            moments.length > 0 && [
                el("p", {}, "Go back to see how it happened:"),
                this.moments(moments),
            ],
        ];
    }

    moments(moments) {
        return el("ol", {class: "rules"}, moments.map(({moment, label = String(moment), text}) => el("li", {}, el("button", {
            type: "button", "data-key": `moment${moment}`, onclick: () => this.play.goTo(moment),
        }, el("b", {}, label), el("span", {}, text)))));
    }

    paragraphs(text) {
        return String(text ?? "").split(/\n\s*\n/).filter(paragraph => paragraph.trim() !== "")
            .map(paragraph => el("p", {}, paragraph));
    }

    /** Before a recording: what it shows, and what is said about its beginning. */
    heading({heading, names, notes, hasOneClock}, view) {
        return [
            el("h2", {class: "recorded"}, String(heading.title ?? "What these servers did")),
            this.paragraphs(heading.introduction),
            names.list.length > 0 && el("p", {class: "quiet"}, `${names.list.join(", ")}.`),
            notes.map(note => el("p", {class: "answer note"}, note)),
            !hasOneClock && el("p", {class: "quiet"}, "The servers have no common clock, so their messages give the order of the steps."),
            this.paragraphs(view.said),
            el("p", {class: "quiet"}, "This is a recording. Step through it with ",
                el("kbd", {}, "→"), " and ", el("kbd", {}, "←"), ". Heartbeats that change nothing are left out."),
            this.landmarks(),
        ];
    }

    /** Where to look in a long recording: the last comments, new leaders, crashes and broken guarantees. */
    landmarks() {
        const {actions, views} = this.play;
        const found = actions.map((_, i) => i + 1)
            .filter(at => views[at].said || ["leader", "crash", "broken"].includes(Timeline.kindOf(actions[at - 1], views[at - 1], views[at]).kind?.split(" ")[0]))
            .slice(-12);
        return actions.length > 80 && found.length > 0 && [
            el("p", {}, "Some moments to begin with:"),
            this.moments(found.map(at => ({moment: at, label: views[at].now > 0 ? seconds(views[at]) : String(at), text: this.landmark(at)}))),
        ];
    }

    landmark(at) {
        const {views} = this.play;
        const leader = newLeader(views[at - 1], views[at]);
        return views[at].broken?.guarantee ? `${views[at].broken.guarantee} is broken`
            : leader ? `${nameOf(leader.id)} leads term ${leader.term}` : this.play.titleOf(at);
    }

    explanation(heading) {
        return heading.explanation && [el("h2", {}, "What happened, and why"), this.paragraphs(heading.explanation)];
    }

    welcome() {
        return [
            el("h2", {}, this.isWelcoming ? "Three servers elect a leader" : "Nothing has happened yet"),
            el("p", {}, "All servers begin as followers, and wait to hear from a leader."),
            el("p", {}, "The server whose timer runs out first becomes a candidate, and asks for votes. ",
                el("b", {}, "Click the timer of a server"), ", or press ", el("kbd", {}, "→"), " for the next event."),
            !isEmbedded && el("p", {}, `Each step shows the rules of Raft that a server applies, and the lines that apply them. This page runs ${this.source.whose}.`),
            el("p", {class: "buttons outside-lessons"}, el("button", {
                type: "button", "data-key": "first-lesson", onclick: () => this.openLesson(LESSONS[0].id),
            }, "New to Raft? Begin with the first lesson")),
            el("h3", {class: "outside-lessons"}, "Or begin with a question"),
            el("ul", {class: "questions outside-lessons"}, LESSONS.filter(({asked}) => asked).map(({id, asked}) => el("li", {}, el("button", {
                type: "button", "data-key": `ask-${id}`, onclick: () => this.openLesson(id),
            }, asked)))),
            el("p", {class: "quiet outside-lessons"}, "What replication lag, lost answers, clocks and partitions do to data: ",
                theoryLink("Distributed data, step by step"), "."),
        ];
    }

    /** The fields of the message that was received, because the code below refers to them. */
    contents(message) {
        if (!message || message.from === message.to) {
            return null;
        }
        const entries = message.entries ?? [];
        const fields = {term: message.term, ...message.fields, ...entries.length > 0 && {entries: entriesText(entries)}};
        return el("p", {class: "fields"}, Object.entries(fields).map(([name, value]) =>
            el("span", {}, `${name} `, el("b", {}, String(value)))));
    }

    /** Before a run with a mistake: what is wrong, and what that may lead to. */
    planted(mistake) {
        return [
            el("h2", {}, sentence(mistake.title)),
            Mistakes.changes(mistake),
            el("p", {}, "Each of these lines is there for a reason. Can you find a run in which a guarantee breaks?"),
            el("p", {class: "buttons"}, el("button", {
                type: "button", "data-key": "example", onclick: () => {
                    this.play.onLeaving();
                    this.play.load(Play.parse(mistake.example), 0);
                },
            }, "Show me such a run")),
        ];
    }

    changes(told) {
        return told.length > 0 && el("ul", {class: "changes", "aria-label": "What changed"},
            told.map(change => el("li", {}, el("b", {}, nameOf(change.server)), ` ${change.text}`)));
    }

    rule({server, name}) {
        const rule = this.rules[name];
        return el("li", {}, el("button", {
            type: "button",
            "data-key": `rule${server}${name}`,
            title: rule.text,
            "aria-pressed": String(this.chosen.name === name && this.chosen.server === server),
            onclick: () => this.choose({server, name}),
        }, el("b", {}, nameOf(server)), el("span", {}, rule.text, " ", el("cite", {}, rule.source))));
    }

    code(method) {
        const {type, lines} = method;
        const begin = this.isWhole ? 0 : method.begin;
        const end = this.isWhole ? lines.length - 1 : method.end;
        const indent = this.isWhole ? "" : /^\s*/.exec(lines[begin])[0];
        const planted = this.source.plantedIn(type, this.mistakes.find(this.play.mistake));
        const rows = lines.slice(begin, end + 1).map((line, i) => {
            const isMarked = method.isMarked(begin + i);
            return el(isMarked ? "mark" : "span", {class: `line${isMarked ? " marked" : ""}${planted.has(line) ? " wrong" : ""}`, data: {number: begin + i + 1}},
                Source.highlight(line.startsWith(indent) ? line.slice(indent.length) : line), "\n");
        });
        const code = el("pre", {tabindex: "0", "data-key": "code", "aria-label": `Source of ${type}.${method.method}`},
            el("code", {}, rows));
        const whose = this.play.mistake ? "with a planted mistake" : this.source.whose;
        return el("figure", {class: "source"},
            el("figcaption", {}, Source.isFile(type) ? type : `${type}.java`, el("small", {title: whose}, whose), el("button", {
                type: "button",
                "data-key": "whole",
                onclick: () => {
                    this.isWhole = !this.isWhole;
                    this.draw();
                },
            }, this.isWhole ? "only this method" : "whole file")),
            code);
    }
}
