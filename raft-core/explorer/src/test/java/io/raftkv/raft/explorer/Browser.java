package io.raftkv.raft.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Chromium without a window, used as a person would: each press of a button or a key lasts 100 ms. Every method fails once
 * the page has thrown an exception that it did not catch. The browser is driven through pipes, so it opens no port.
 */
final class Browser implements Tab {

    private static final Gson GSON = new Gson();

    private static final int PRESS_MILLIS = 100;

    private static final Set<String> SPOKEN =
            Set.of("button", "combobox", "heading", "link", "menuitem", "menuitemcheckbox", "slider");

    private final Process process;
    private final OutputStream commands;
    private final InputStream answers;
    private final List<JsonElement> uncaught = new ArrayList<>();
    private boolean offline;
    private int lastId;
    private String session = "";

    /** Starts the program {@code chromium} with an own profile in {@code directory}. */
    Browser(Path directory) throws IOException {
        // It reads commands from file descriptor 3 and writes answers to 4.
        var redirect = "exec \"$@\" 3<&0 4>&1 </dev/null >/dev/null 2>&1";
        process = new ProcessBuilder(List.of(
                        "bash",
                        "-c",
                        redirect,
                        "bash",
                        "chromium",
                        "--headless=new",
                        "--no-sandbox",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--disable-quic",
                        "--disable-gpu",
                        "--remote-debugging-pipe",
                        "--user-data-dir=" + directory))
                .start();
        commands = process.getOutputStream();
        answers = process.getInputStream();
        String target = send("Target.createTarget", Map.of("url", "about:blank"))
                .get("targetId")
                .getAsString();
        session = send("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .get("sessionId")
                .getAsString();
        send("Runtime.enable", Map.of());
        send("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
    }

    /** Cuts off the network. From now on, a request to it and an error in the console are treated as uncaught exceptions. */
    void goOffline() throws IOException {
        offline = true;
        send("Log.enable", Map.of());
        send("Network.enable", Map.of());
        send(
                "Network.emulateNetworkConditions",
                Map.of("offline", true, "latency", 0, "downloadThroughput", -1, "uploadThroughput", -1));
    }

    private boolean isFailure(String event, JsonObject details) {
        return switch (event) {
            case "Runtime.exceptionThrown" -> true;
            case "Runtime.consoleAPICalled" ->
                offline && details.get("type").getAsString().equals("error");
            case "Log.entryAdded" ->
                details.getAsJsonObject("entry").get("level").getAsString().equals("error");
            case "Network.requestWillBeSent" ->
                details.getAsJsonObject("request").get("url").getAsString().startsWith("http");
            default -> false;
        };
    }

    /** Opens a page whose script leads to another one, and returns the URL of that. */
    String followRedirect(String url) throws IOException {
        open("about:blank");
        send("Page.navigate", Map.of("url", url));
        while (true) {
            // Asks the browser, because a script fails if its page is left meanwhile.
            var target = send("Target.getTargetInfo", Map.of()).getAsJsonObject("targetInfo");
            String current = target.get("url").getAsString();
            if (!Set.of("", "about:blank", url).contains(current)) {
                return current;
            }
        }
    }

    @Override
    public void open(String url) throws IOException {
        send("Page.navigate", Map.of("url", "about:blank"));
        evaluate("location.href"); // waits for the blank page, so that the two navigations do not overlap
        send("Page.navigate", Map.of("url", url));
        while (!evaluate("String(document.readyState === 'complete')").equals("true")) {
            Thread.onSpinWait();
        }
    }

    @Override
    public String evaluate(String expression) throws IOException {
        JsonObject result =
                send("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (result.has("exceptionDetails")) {
            throw new AssertionError(expression + " fails: " + result.get("exceptionDetails"));
        }
        JsonElement value = result.getAsJsonObject("result").get("value");
        return value == null ? "" : value.getAsString();
    }

    @Override
    public AutoCloseable openBeside(String url) throws IOException {
        String tab = send("Target.createTarget", Map.of("url", url, "background", true))
                .get("targetId")
                .getAsString();
        return () -> send("Target.closeTarget", Map.of("targetId", tab));
    }

    /** Presses and releases a key, such as {@code ArrowRight}. */
    void press(String key, int code) throws IOException {
        repeat(key, code);
        pause(PRESS_MILLIS);
        send("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
    }

    /** One more stroke of a key that is held down. */
    void repeat(String key, int code) throws IOException {
        String text = key.equals("Enter") ? "\r" : key.length() == 1 ? key : "";
        send(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", key, "text", text, "windowsVirtualKeyCode", code));
    }

    /** Presses Enter on an element. */
    void enter(String selector) throws IOException {
        evaluate(find(selector) + ".focus()");
        press("Enter", 13);
    }

    /** Replaces the text of an input field. */
    void type(String selector, String text) throws IOException {
        click(selector);
        evaluate("document.activeElement.select()");
        send("Input.insertText", Map.of("text", text));
    }

    /** Chooses an option of a list with the arrow keys. */
    void select(String selector, String value) throws IOException {
        evaluate(find(selector) + ".focus()");
        int distance = Integer.parseInt(
                evaluate("(list => [...list].findIndex(option => option.value === %s) - list.selectedIndex)(%s)"
                        .formatted(GSON.toJson(value), find(selector))));
        for (int i = 0; i < Math.abs(distance); i++) {
            press(distance > 0 ? "ArrowDown" : "ArrowUp", distance > 0 ? 40 : 38);
        }
    }

    void click(String selector) throws IOException {
        double[] aim = pointAt(selector);
        mouse("mousePressed", aim[0], aim[1]);
        pause(PRESS_MILLIS);
        mouse("mouseReleased", aim[0], aim[1]);
    }

    /** Scrolls to an element, waits until it is at rest and uncovered, and moves the mouse there. Returns x and y. */
    double[] pointAt(String selector) throws IOException {
        mouse("mouseMoved", 0, 0); // closes what the pointer has opened
        await("""
                await (async element => {
                    if (!element || element.getAnimations().length > 0) return false;
                    const isHit = () => {
                        const {x, y, width, height} = element.getBoundingClientRect();
                        window.aim = [x + width / 2, y + height / 2];
                        return element.contains(document.elementFromPoint(...aim));
                    };
                    isHit() || element.scrollIntoView({block: "center", inline: "center"});
                    const before = isHit() && String(aim);
                    await new Promise(requestAnimationFrame);
                    return isHit() && String(aim) === before;
                })(%s)""".formatted(find(selector)));
        double[] aim = GSON.fromJson(evaluate("JSON.stringify(aim)"), double[].class);
        mouse("mouseMoved", aim[0], aim[1]);
        return aim;
    }

    private void mouse(String type, double x, double y) throws IOException {
        String button = type.equals("mouseMoved") ? "none" : "left";
        send("Input.dispatchMouseEvent", Map.of("type", type, "x", x, "y", y, "button", button, "clickCount", 1));
    }

    void pause(int millis) throws IOException {
        evaluate("new Promise(wake => setTimeout(wake, " + millis + "))");
    }

    /** Waits until an expression is true. */
    void await(String condition) throws IOException {
        evaluate("""
                (async () => {
                    for (const end = Date.now() + 120_000; !(%s); await new Promise(wake => setTimeout(wake, 10))) {
                        if (Date.now() > end) throw "the page says: " + document.body.innerText;
                    }
                })()""".formatted(condition));
    }

    void awaitText(String selector, String part) throws IOException {
        await(find(selector) + "?.textContent.includes(" + GSON.toJson(part) + ")");
    }

    String text(String selector) throws IOException {
        return evaluate(find(selector) + ".textContent");
    }

    boolean has(String selector) throws IOException {
        return evaluate(find(selector) + " !== null").equals("true");
    }

    private static String find(String selector) {
        return "document.querySelector(" + GSON.toJson(selector) + ")";
    }

    /** Asserts that elements are in the window and uncovered, and saves a picture in {@code target/pictures}. */
    void assertInView(String picture, String... selectors) throws IOException {
        Files.write(Files.createDirectories(Path.of("target/pictures")).resolve(picture + ".png"), picture());
        for (String selector : selectors) {
            assertThat(evaluate("""
                    (element => {
                        const {left, width, top, bottom} = element.getBoundingClientRect();
                        return [top + 2, bottom - 2].every(y => element.contains(document.elementFromPoint(left + width / 2, y)));
                    })(%s)""".formatted(find(selector))))
                    .as("%s is in view in %s.png", selector, picture)
                    .isEqualTo("true");
        }
    }

    /**
     * What a screen reader finds on the page: each control and each heading, as its role and its name, in the order of the
     * page.
     */
    List<String> spoken() throws IOException {
        var spoken = new ArrayList<String>();
        for (JsonElement node : send("Accessibility.getFullAXTree", Map.of()).getAsJsonArray("nodes")) {
            JsonObject properties = node.getAsJsonObject();
            String role = textOf(properties, "role");
            if (!properties.get("ignored").getAsBoolean() && SPOKEN.contains(role)) {
                spoken.add(role + " " + textOf(properties, "name"));
            }
        }
        return spoken;
    }

    private static String textOf(JsonObject node, String property) {
        return node.has(property) ? node.getAsJsonObject(property).get("value").getAsString() : "";
    }

    @Override
    public void resize(int width, int height) throws IOException {
        send(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    @Override
    public byte[] picture() throws IOException {
        pause(1000); // until nothing moves any more
        String data = send("Page.captureScreenshot", Map.of()).get("data").getAsString();
        return Base64.getDecoder().decode(data);
    }

    private JsonObject send(String method, Map<String, Object> parameters) throws IOException {
        int id = ++lastId;
        var command = new JsonObject();
        command.addProperty("id", id);
        command.addProperty("method", method);
        command.add("params", GSON.toJsonTree(parameters));
        if (!session.isEmpty()) {
            command.addProperty("sessionId", session);
        }
        commands.write((GSON.toJson(command) + "\0").getBytes(UTF_8));
        commands.flush();
        while (true) {
            JsonObject answer = receive();
            if (answer.has("method")
                    && isFailure(answer.get("method").getAsString(), answer.getAsJsonObject("params"))) {
                uncaught.add(answer.get("params"));
            } else if (answer.has("id") && answer.get("id").getAsInt() == id) {
                if (answer.has("error")) {
                    throw new IOException(method + " fails: " + answer.get("error"));
                }
                var thrown = List.copyOf(uncaught);
                uncaught.clear();
                assertThat(thrown).as("uncaught exceptions of the page").isEmpty();
                return answer.getAsJsonObject("result");
            }
        }
    }

    private JsonObject receive() throws IOException {
        // A blocking read would ignore the interrupt with which a timeout ends a test.
        while (answers.available() == 0 && process.isAlive()) {
            if (Thread.interrupted()) {
                throw new InterruptedIOException("the browser has not answered");
            }
            LockSupport.parkNanos(500_000);
        }
        var text = new ByteArrayOutputStream();
        for (int next = answers.read(); next != 0; next = answers.read()) {
            if (next < 0) {
                throw new IOException("the browser has ended");
            }
            text.write(next);
        }
        return JsonParser.parseString(text.toString(UTF_8)).getAsJsonObject();
    }

    @Override
    public void close() {
        var children = process.descendants().toList();
        process.destroy();
        process.onExit().join();
        // They outlive the browser for a moment, and write to the profile that the test is about to delete.
        children.forEach(ProcessHandle::destroyForcibly);
        while (children.stream().anyMatch(child -> child.info().command().isPresent())) {
            LockSupport.parkNanos(1_000_000);
        }
    }
}
