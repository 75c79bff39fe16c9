/** Recordings that are part of this page, and those that the reader opens. They are read here and sent nowhere. */
class RecordingFiles {
    /**
     * {@code embedded} has the compressed texts by their names. {@code onRead} gets each recording of the reader. {@code onScript} gets
     * the text of each script, and returns what is wrong with it; null if this page has no core to play one.
     */
    constructor(embedded, {button, dialog, onRead, onScript}) {
        this.onScript = onScript;
        this.embedded = embedded;
        this.dialog = dialog;
        this.onRead = onRead;
        const input = el("input", {type: "file", multiple: true, hidden: true, "aria-label": "Recordings"});
        input.addEventListener("change", () => {
            this.open([...input.files]);
            input.value = ""; // so that the same file can be chosen again
        });
        button.after(input);
        button.addEventListener("click", () => input.click());
        addEventListener("dragover", event => event.preventDefault());
        addEventListener("drop", event => {
            event.preventDefault();
            if (event.dataTransfer.files.length > 0) {
                this.open([...event.dataTransfer.files]);
            }
        });
    }

    /** A recording of this page. */
    async of(name) {
        const bytes = Uint8Array.from(atob(this.embedded[name]), character => character.charCodeAt(0));
        return Recording.read([{name, text: await RecordingFiles.unzipped(new Blob([bytes])), isEmbedded: true}]);
    }

    /** Opens files of the reader, or says in one line why that is impossible. */
    async open(files) {
        try {
            const texts = await Promise.all(files.map(RecordingFiles.textOf));
            if (texts.length === 1 && this.onScript && RecordingFiles.isScript(texts[0].text)) {
                this.playScript(texts[0]);
            } else {
                this.onRead(Recording.read(texts));
            }
        } catch (problem) {
            const text = problem instanceof UnreadableRecording
                ? problem.message
                : `${files.map(file => file.name).join(", ")} cannot be played: ${problem.message}`;
            this.dialog.querySelector("p").textContent = text;
            this.dialog.showModal();
        }
    }

    /** A recording begins with JSON, and a script with a comment or a word. */
    static isScript(text) {
        return /^\s*[#a-z]/i.test(text);
    }

    playScript({name, text}) {
        const wrong = text.length > 1 << 20 ? " a script can have at most 1 MiB" : this.onScript(text);
        if (wrong) {
            throw new UnreadableRecording(`${name}:${wrong}`);
        }
    }

    /** The text is UTF-8, or UTF-16 with a byte order mark, and may be compressed by gzip. */
    static async textOf(file) {
        const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
        const isCompressed = first === 0x1f && second === 0x8b;
        const bytes = await RecordingFiles.bytesOf(file.name, isCompressed ? file.stream().pipeThrough(new DecompressionStream("gzip")) : file.stream());
        const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : bytes[0] === 0xfe && bytes[1] === 0xff ? "utf-16be" : "utf-8";
        try {
            return {name: file.name, text: new TextDecoder(encoding, {fatal: true}).decode(bytes, {stream: true})}; // it may end within a character
        } catch {
            throw new UnreadableRecording(`${file.name}: expected text, but found other bytes: save the file as UTF-8`);
        }
    }

    static async bytesOf(name, stream) {
        const {megabytes} = Fields.TABLE.limits;
        const reader = stream.getReader();
        const parts = [];
        let size = 0;
        for (let part = await reader.read(); !part.done; part = await reader.read()) {
            parts.push(part.value);
            size += part.value.length;
            if (size > megabytes * 1e6) {
                throw new UnreadableRecording(`${name}: has more than ${megabytes} MB, which is the limit`);
            }
        }
        return new Uint8Array(await new Blob(parts).arrayBuffer());
    }

    static unzipped(blob) {
        return new Response(blob.stream().pipeThrough(new DecompressionStream("gzip"))).text();
    }
}
