package io.raftkv.raft.exercise.command;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Exercise;

/** A page with a student's methods beside the project's. */
final class Comparison {

    @SuppressWarnings("InlineFormatString") // too long to read inside a method
    private static final String PAGE = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>%1$s</title>
            <style>
            :root { color-scheme: light dark; font: 16px/1.4 system-ui, sans-serif }
            body { margin: 1rem 1.5rem }
            h2 { font-size: 1.1rem; margin: 1.5rem 0 .3rem }
            div { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%%, 32rem), 1fr)); gap: .8rem }
            figure { margin: 0; min-width: 0; padding: .5rem .8rem; border-radius: .4rem; background: #8882 }
            pre { margin: .3rem 0 0; font-size: .8rem; white-space: pre-wrap; overflow-wrap: anywhere }
            </style>
            <h1>%1$s</h1>
            <p>There is more than one correct solution. The calls of <code>fired</code> only tell the explorer which rule applies.</p>
            %2$s</html>
            """;

    private Comparison() {}

    static String of(Exercise exercise, Core students) {
        var methods = new StringBuilder();
        for (Core.Method projects : exercise.solution()) {
            String own = students.versionOf(projects).map(Core.Method::text).orElse("(removed)");
            methods.append("""
                    <h2>%s</h2>
                    <div>
                    <figure><figcaption>Yours</figcaption><pre>%s</pre></figure>
                    <figure><figcaption>The project's</figcaption><pre>%s</pre></figure>
                    </div>
                    """.formatted(projects.fullName(), escaped(own), escaped(projects.text())));
        }
        return PAGE.formatted(escaped(exercise.title()), methods);
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
