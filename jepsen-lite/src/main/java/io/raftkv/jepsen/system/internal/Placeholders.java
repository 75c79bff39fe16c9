package io.raftkv.jepsen.system.internal;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fills in placeholders such as <code>${name}</code> for one server. A value never splits a word, except for a list of servers
 * whose separator is a blank. The methods throw an {@link IllegalArgumentException} for an unknown placeholder.
 *
 * @param ports the names of the ports
 * @param number of the server, from 1
 * @param directory for the files of the server
 */
public record Placeholders(
        int servers,
        List<String> ports,
        SystemDescription.Peers peers,
        int number,
        Path directory,
        Addresses addresses) {

    /** The addresses as the user of the placeholders must see them. */
    public interface Addresses {
        /** The address of a named port of the server with a number. */
        InetSocketAddress of(int server, String port);
    }

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$(\\$?)\\{([^{}]*)(}?)");
    private static final Pattern OF_SERVER = Pattern.compile("n(\\d{1,3})\\.(.*)");
    private static final Set<String> LISTS = Set.of("${peers}", "${others}");

    /** Fills in a command. */
    public List<String> command(List<String> words) {
        return words.stream()
                .flatMap(word -> LISTS.contains(word) && peers.separator().isBlank()
                        ? list(word.equals("${peers}")).stream()
                        : Stream.of(text(word)))
                .toList();
    }

    /** Fills in a file. A list of servers that is alone on its line becomes one line for each server. */
    public String file(String template) {
        return template.lines()
                .flatMap(line -> LISTS.contains(line.strip())
                        ? list(line.contains("peers")).stream().map(each -> line.replace(line.strip(), each))
                        : Stream.of(text(line)))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** Fills in any text. */
    public String text(String template) {
        return replace(template, this::value);
    }

    private static String replace(String template, UnaryOperator<String> values) {
        return PLACEHOLDER.matcher(template).replaceAll(found -> {
            if (!found.group(1).isEmpty()) {
                return Matcher.quoteReplacement(found.group().substring(1));
            } else if (found.group(3).isEmpty()) {
                throw new IllegalArgumentException(
                        "has a ${ without its }: close it, or write $${ for these characters");
            }
            return Matcher.quoteReplacement(values.apply(found.group(2).strip()));
        });
    }

    private String value(String name) {
        if (name.startsWith("env.")) {
            String value = System.getenv(name.substring("env.".length()));
            if (value == null) {
                throw new IllegalArgumentException("has ${" + name + "}, but that variable is not set: export it");
            }
            return value;
        }
        return switch (name) {
            case "dir" -> directory.toString();
            case "data" -> directory.resolve("data").toString();
            case "servers" -> Integer.toString(servers);
            case "peers", "others" -> String.join(peers.separator(), list(name.equals("peers")));
            default -> valueOf(number, name);
        };
    }

    private List<String> list(boolean withItself) {
        return IntStream.rangeClosed(1, servers)
                .filter(server -> withItself || server != number)
                .mapToObj(server -> replace(peers.each(), name -> valueOf(server, name)))
                .toList();
    }

    private String valueOf(int server, String name) {
        Matcher other = OF_SERVER.matcher(name);
        if (other.matches()) {
            int named = Integer.parseInt(other.group(1));
            if (named < 1 || named > servers) {
                throw new IllegalArgumentException("has ${" + name + "}, but the servers are n1 to n" + servers);
            }
            return valueOf(named, other.group(2));
        }
        String port = name.equals("port")
                ? ports.getFirst()
                : name.startsWith("port.") ? name.substring("port.".length()) : "";
        if (ports.contains(port)) {
            return Integer.toString(addresses.of(server, port).getPort());
        }
        return switch (name) {
            case "name" -> "n" + server;
            case "number" -> Integer.toString(server);
            case "address" -> addresses.of(server, ports.getFirst()).getHostString();
            default ->
                throw new IllegalArgumentException(
                        "has the unknown placeholder ${" + name + "}: use name, number, address, port, "
                                + ports.stream()
                                        .map(each -> "port." + each + ", ")
                                        .collect(Collectors.joining())
                                + "n1.address, and outside of peers also dir, data, servers, peers, others or env.NAME; write $${ for these characters");
        };
    }
}
