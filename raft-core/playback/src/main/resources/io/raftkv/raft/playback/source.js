/** The source of the core, as it was compiled for this page. */
class Source {
    constructor({whose, sources}) {
        this.whose = whose;
        this.files = sources;
    }

    /** The sources of a program in any language go by the names of their files, and those of the core by their classes. */
    static isFile(type) {
        return type.includes(".");
    }

    /** The lines of a class, with the mistake if one is given; none if the page does not have its source. */
    linesOf(type, mistake) {
        if (!Object.hasOwn(this.files, type)) {
            return [];
        }
        return (mistake?.changes ?? []).filter(change => change.type === type)
            .reduce((text, {correct, wrong}) => text.replace(correct, () => wrong), this.files[type])
            .split(/\r\n|\r|\n/);
    }

    /** A method that ran in a recorded step, with the executed lines marked; null without its source. */
    executed({type, method, from, to, lines: numbers}) {
        const lines = this.linesOf(type);
        return from >= 1 && from <= lines.length
            ? {type, method, lines, begin: from - 1, end: to - 1, isMarked: i => numbers.includes(i + 1)}
            : null;
    }

    /** The method that applies a rule, with the rule's lines marked if it names the rule; null if there is no such method. */
    methodOf(rule, name, mistake) {
        const [type, method] = rule.method.split(".");
        const lines = this.linesOf(type, mistake);
        const fired = new RegExp(`(Rule|Stage)\\.${name}\\b`);
        const declaration = new RegExp(`^    \\S.*\\b${method}\\(`);
        let begin = -1;
        for (let i = 0; i < lines.length; i++) {
            if (declaration.test(lines[i]) && !lines[i].trimEnd().endsWith(";")) {
                begin = i;
            }
            if (begin >= 0 && fired.test(lines[i])) {
                const close = lines.indexOf("    }", i);
                const end = close < 0 ? lines.length - 1 : close;
                const [first, last] = rule.linesBefore ? [i - rule.linesBefore, i] : Source.block(lines, i, begin, end);
                return {type, method, lines, begin, end, at: i, isMarked: line => line >= first && line <= last};
            }
        }
        return begin < 0 ? null : {type, method, lines, begin, end: lines.indexOf("    }", begin), isMarked: () => false};
    }

    /** The innermost block around a line, with its condition; in a loop or at the end of a method, only what follows the line. */
    static block(lines, at, begin, end) {
        const depth = line => line.trim() === "" ? Infinity : line.length - line.trimStart().length;
        const own = depth(lines[at]);
        let from = at;
        while (from - 1 > begin && depth(lines[from - 1]) >= own) {
            from--;
        }
        if (from - 1 <= begin) {
            return [at, end - 1];
        }
        let to = at;
        while (to + 1 < end && depth(lines[to + 1]) >= own) {
            to++;
        }
        const isLoop = /^\s*(for|while) /.test(lines[from - 1]);
        return [isLoop ? at : from - 1, to];
    }

    /** The lines of a core with a mistake that the correct one does not have. */
    plantedIn(type, mistake) {
        const correct = new Set(this.linesOf(type));
        return new Set(this.linesOf(type, mistake).filter(line => !correct.has(line)));
    }

    /** A line with comments, strings and keywords set apart. */
    static highlight(line) {
        const isComment = /^\s*(\/\*\*|\*)/.test(line);
        if (isComment) {
            return [el("span", {class: "comment"}, line)];
        }
        const token = /(\/\/.*$|# .*$)|("[^"]*")|\b(return|def|func|range|elif|if|else|for|while|switch|case|default|yield|new|final|static|private|public|void|boolean|long|int|var|record|this|instanceof|true|false)\b/g;
        const parts = [];
        let done = 0;
        for (const match of line.matchAll(token)) {
            parts.push(line.slice(done, match.index));
            parts.push(el("span", {class: match[1] ? "comment" : match[2] ? "string" : "keyword"}, match[0]));
            done = match.index + match[0].length;
        }
        return [...parts, line.slice(done)];
    }
}
