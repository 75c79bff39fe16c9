/** Its message is one line for the reader. */
class UnreadableRecording extends Error {}

/** Reads the lines of a recording by the table in fields.json. Fields.java in jepsen-lite does the same, in the same words. */
class Fields {
    static TABLE = JSON.parse(document.getElementById("fields").textContent);

    constructor() {
        /** The place at which each unknown field first appears. */
        this.ignored = new Map();
    }

    /** A name without the differences between commitIndex, CommitIndex and commit_index. */
    static folded(name) {
        return name.toLowerCase().replace(/[_-]/g, "");
    }

    /** Which object of the table a line is. */
    static shapeOf(line) {
        const isFlat = Object.keys(line).some(name => ["term", "role", "log"].includes(Fields.folded(name)));
        if ("after" in line) {
            return line.after instanceof Object && isStart(line) ? "coreStart" : "coreStep";
        } else if (!isFlat && "recording" in line) {
            return "heading";
        } else if (isFlat || !Fields.TABLE.events.some(name => name in line)) {
            return "step";
        }
        return "stopped" in line || "happened" in line ? "eventOfServer" : "event";
    }

    /**
     * Returns a line with its fields spelled as in the table, and without optional fields that are null.
     *
     * @throws {UnreadableRecording} that names the place and the field
     */
    read(line, shape, place) {
        this.place = place;
        return this.value(line, shape, "");
    }

    value(value, type, path) {
        if (type.startsWith("[")) {
            this.require(value === null || Array.isArray(value), value, path, "a list"); // Go writes an empty slice as null
            return (value ?? []).map((element, i) => this.value(element, type.slice(1, -1), `${path}[${i}]`));
        } else if (type in Fields.TABLE.objects) {
            this.require(value instanceof Object && !Array.isArray(value), value, path, "an object");
            return this.object(value, Fields.TABLE.objects[type], path === "" ? "" : `${path}.`);
        }
        const {is, least, choices, expected} = Fields.TABLE.values[type];
        const isText = typeof value === "string";
        this.require({
            number: () => Number.isInteger(value) && value >= least && value < 1e15,
            time: () => Number.isInteger(value) || (isText && /^-?\d{1,19}$/.test(value)),
            server: () => Number.isInteger(value) || (isText && value.length >= least && value.length <= Fields.TABLE.limits.name),
            text: () => isText,
            boolean: () => typeof value === "boolean",
            choice: () => isText && Object.hasOwn(choices, Fields.folded(value)),
            any: () => true,
        }[is](), value, path, expected);
        return choices ? choices[Fields.folded(value)] : value;
    }

    object(object, own, prefix) {
        const like = Fields.TABLE.objects[own.like];
        const shape = like ? {...like, ...own} : own;
        const kind = String(object.kind).replace(/.*\./, "");
        const isKnownKind = Object.hasOwn(shape.kinds ?? {}, kind);
        const required = {...shape.required, ...isKnownKind && shape.kinds[kind]};
        const types = {...shape.optional, ...required};
        const read = new Map();
        for (const [written, value] of Object.entries(object)) {
            const name = Object.hasOwn(types, written) ? written
                : shape.anySpelling && Object.keys(types).find(known => Fields.folded(known) === Fields.folded(written));
            if (!name && shape.noteOthers) {
                const field = (prefix + written).replace(/\[\d+]/g, "[]");
                this.ignored.set(field, this.ignored.get(field) ?? this.place);
            } else if (!name) {
                read.set(written, value);
            } else if (read.has(name)) {
                this.refuse(`"${prefix}${name}" appears twice`);
            } else if (value !== null || name in required) {
                read.set(name, this.value(value, types[name], prefix + written));
            }
        }
        const missing = Object.keys(required).find(name => !read.has(name));
        if (missing) {
            this.refuse(`"${prefix}${missing}" is missing`);
        }
        if (shape.onlyTheseKinds) {
            this.require(isKnownKind, object.kind, `${prefix}kind`, `one of ${Object.keys(shape.kinds).join(", ")}`);
        }
        return Object.fromEntries(read);
    }

    require(holds, value, path, expected) {
        if (!holds) {
            const found = Array.isArray(value) ? "a list" : value instanceof Object ? "an object" : shortText(JSON.stringify(value), 40);
            this.refuse(`"${path}" must be ${expected}, but is ${found}`);
        }
    }

    refuse(problem) {
        throw new UnreadableRecording(`${this.place}: ${problem}`);
    }
}

/** The same text for equal values, whatever the order of their fields. A field that is null or an empty list does not count. */
function canonical(value) {
    return JSON.stringify(value, (_, part) => part instanceof Object && !Array.isArray(part)
        ? Object.fromEntries(Object.entries(part)
            .filter(([, field]) => field !== null && !(Array.isArray(field) && field.length === 0))
            .sort(([a], [b]) => a < b ? -1 : 1))
        : part);
}
