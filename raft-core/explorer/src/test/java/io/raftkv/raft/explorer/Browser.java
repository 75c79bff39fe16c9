package io.raftkv.raft.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Chromium without a window. It is driven through its standard input and output, so it opens no port. */
final class Browser implements AutoCloseable {

    private static final Gson GSON = new Gson();

    private static final Set<String> SPOKEN =
            Set.of("button", "combobox", "heading", "link", "menuitem", "menuitemcheckbox", "slider");

    private final Process process;
    private final OutputStream commands;
    private final InputStream answers;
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
    }

    /** Opens a page, and waits until its scripts have run. */
    void open(String url) throws IOException {
        send("Page.navigate", Map.of("url", "about:blank"));
        send("Page.navigate", Map.of("url", url));
        while (!evaluate("String(document.readyState === 'complete')").equals("true")) {
            Thread.onSpinWait();
        }
    }

    /** The value of an expression that gives a string, or promises one. */
    String evaluate(String expression) throws IOException {
        JsonObject result =
                send("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (result.has("exceptionDetails")) {
            throw new AssertionError(expression + " fails: " + result.get("exceptionDetails"));
        }
        JsonElement value = result.getAsJsonObject("result").get("value");
        return value == null ? "" : value.getAsString();
    }

    /** Presses and releases a key, such as {@code ArrowRight}. */
    void press(String key, int code) throws IOException {
        for (String type : List.of("rawKeyDown", "keyUp")) {
            send("Input.dispatchKeyEvent", Map.of("type", type, "key", key, "windowsVirtualKeyCode", code));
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

    /** Gives the window this size. */
    void resize(int width, int height) throws IOException {
        send(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** A picture of the window as PNG. */
    byte[] picture() throws IOException {
        evaluate("new Promise(shown => setTimeout(() => shown(''), 1000))"); // until nothing moves any more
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
            if (answer.has("id") && answer.get("id").getAsInt() == id) {
                if (answer.has("error")) {
                    throw new IOException(method + " fails: " + answer.get("error"));
                }
                return answer.getAsJsonObject("result");
            }
        }
    }

    private JsonObject receive() throws IOException {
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
        process.destroy();
        process.onExit().join(); // it writes to its profile until then
    }
}
