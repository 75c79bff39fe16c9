package io.raftkv.raft.explorer;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;

/** Debian's {@code firefox-esr} without a window, driven by WebDriver BiDi on loopback. */
final class Firefox implements Tab, WebSocket.Listener {

    private static final Gson GSON = new Gson();
    private static final String LISTENING = "WebDriver BiDi listening on ";

    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final StringBuilder part = new StringBuilder();
    private final HttpClient client =
            HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
    private final Process process;
    private final WebSocket socket;
    private final String context;
    private int lastId;

    Firefox(Path profile) throws IOException {
        Files.createDirectories(profile);
        // Firefox itself refuses every connection that would leave this machine.
        Files.writeString(profile.resolve("user.js"), """
                user_pref("network.dns.disabled", true);
                user_pref("network.proxy.type", 0);
                """);
        process = new ProcessBuilder(
                        "firefox-esr", "--headless", "--profile", profile.toString(), "--remote-debugging-port=0")
                .redirectErrorStream(true)
                .start();
        var output = process.inputReader();
        String address = output.lines()
                .filter(line -> line.startsWith(LISTENING))
                .findFirst()
                .orElseThrow();
        Thread.ofPlatform().daemon().start(() -> output.lines().forEach(_ -> {}));
        socket = client.newWebSocketBuilder()
                .buildAsync(URI.create(address.substring(LISTENING.length()) + "/session"), this)
                .join();
        send("session.new", Map.of("capabilities", Map.of()));
        context = newTab(false);
    }

    private String newTab(boolean isInBackground) throws IOException {
        return send("browsingContext.create", Map.of("type", "tab", "background", isInBackground))
                .get("context")
                .getAsString();
    }

    @Override
    public void open(String url) throws IOException {
        navigate(context, url);
    }

    private void navigate(String tab, String url) throws IOException {
        send("browsingContext.navigate", Map.of("context", tab, "url", url, "wait", "complete"));
    }

    @Override
    public AutoCloseable openBeside(String url) throws IOException {
        String tab = newTab(true);
        navigate(tab, url);
        return () -> send("browsingContext.close", Map.of("context", tab));
    }

    @Override
    public String evaluate(String expression) throws IOException {
        var answer = send(
                "script.evaluate",
                Map.of("expression", expression, "target", Map.of("context", context), "awaitPromise", true));
        if (answer.has("exceptionDetails")) {
            throw new AssertionError(expression + " fails: " + answer.get("exceptionDetails"));
        }
        var value = answer.getAsJsonObject("result").get("value");
        return value == null ? "" : value.getAsString();
    }

    @Override
    public void resize(int width, int height) throws IOException {
        send(
                "browsingContext.setViewport",
                Map.of("context", context, "viewport", Map.of("width", width, "height", height)));
    }

    @Override
    public byte[] picture() throws IOException {
        return Base64.getDecoder()
                .decode(send("browsingContext.captureScreenshot", Map.of("context", context))
                        .get("data")
                        .getAsString());
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean isLast) {
        part.append(text);
        if (isLast) {
            answers.add(part.toString());
            part.setLength(0);
        }
        from.request(1);
        return null;
    }

    private JsonObject send(String method, Map<String, Object> parameters) throws IOException {
        socket.sendText(GSON.toJson(Map.of("id", ++lastId, "method", method, "params", parameters)), true)
                .join();
        try {
            JsonObject answer = JsonParser.parseString(answers.take()).getAsJsonObject();
            if (answer.has("error")) {
                throw new IOException(method + " fails: " + answer);
            }
            return answer.getAsJsonObject("result");
        } catch (InterruptedException timeout) {
            throw new InterruptedIOException("the browser has not answered");
        }
    }

    @Override
    public void close() {
        var children = process.descendants().toList();
        client.shutdownNow();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
