package io.raftkv.server.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.raft.node.CommandText;
import io.raftkv.server.proto.InternalRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Says what the requests in the log do, such as {@code put greeting hello}. Keys and values are shortened, and
 * unprintable characters are escaped. Of other requests, only the kind is named, so passwords and their hashes
 * never appear.
 */
public final class RequestText implements CommandText {

    private static final int LONGEST_WORD = 24;

    /** Keys often differ only at their ends. */
    private static final int LONGEST_KEY = 96;

    /** More than any character has in UTF-8, even a family of emoji. */
    private static final int BYTES_PER_CHARACTER = 40;

    private static final int JOINER = 0x200d;
    private static final int NON_JOINER = 0x200c;
    private static final Pattern CHARACTER = Pattern.compile("\\X");
    private static final int MAX_OPERATIONS = 3;

    @Override
    public String of(ByteBuffer command) {
        try {
            return text(KvStateMachine.parse(command));
        } catch (InvalidProtocolBufferException e) {
            return command.remaining() + " bytes";
        }
    }

    private static String text(InternalRequest request) {
        return switch (request.getRequestCase()) {
            case PUT -> text(request.getPut());
            case DELETE_RANGE -> text(request.getDeleteRange());
            case TXN -> text(request.getTxn());
            case SESSION_WRITE -> text(request.getSessionWrite().getWrite());
            default -> request.getRequestCase().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }

    private static String text(PutRequest put) {
        return "put " + key(put.getKey()) + (put.getIgnoreValue() ? "" : " " + word(put.getValue(), LONGEST_WORD));
    }

    private static String text(DeleteRangeRequest delete) {
        return "del " + keys(delete.getKey(), delete.getRangeEnd());
    }

    private static String text(TxnRequest txn) {
        String condition = txn.getCompareList().stream()
                .map(Compare::getKey)
                .distinct()
                .limit(MAX_OPERATIONS)
                .map(RequestText::key)
                .collect(Collectors.joining(", "));
        return "txn" + (condition.isEmpty() ? "" : " if " + condition) + ": " + text(txn.getSuccessList())
                + (txn.getFailureCount() == 0 ? "" : " else " + text(txn.getFailureList()));
    }

    private static String text(List<RequestOp> operations) {
        String first =
                operations.stream().limit(MAX_OPERATIONS).map(RequestText::text).collect(Collectors.joining(", "));
        return first.isEmpty() ? "nothing" : first + (operations.size() > MAX_OPERATIONS ? ", …" : "");
    }

    private static String text(RequestOp operation) {
        return switch (operation.getRequestCase()) {
            case REQUEST_RANGE ->
                "get "
                        + keys(
                                operation.getRequestRange().getKey(),
                                operation.getRequestRange().getRangeEnd());
            case REQUEST_PUT -> text(operation.getRequestPut());
            case REQUEST_DELETE_RANGE -> text(operation.getRequestDeleteRange());
            case REQUEST_TXN -> "txn";
            case REQUEST_NOT_SET -> "nothing";
        };
    }

    /** One key, or the first and the end of a range, as {@code etcdctl} takes them. */
    private static String keys(ByteString key, ByteString end) {
        return key(key) + (end.isEmpty() ? "" : " " + key(end));
    }

    private static String key(ByteString bytes) {
        return word(bytes, LONGEST_KEY);
    }

    /** A key or a value, in quotation marks if it is not a single word. */
    private static String word(ByteString bytes, int longest) {
        String word = readable(bytes, longest);
        boolean isOneWord = !word.isEmpty() && word.chars().noneMatch(character -> " \",:".indexOf(character) >= 0);
        return isOneWord ? word : "\"" + word + "\"";
    }

    /**
     * A key or a value as text. Unprintable characters are escaped, and if it is not UTF-8, all bytes beyond ASCII.
     *
     * @param longest after so many characters, as a reader counts them, an ellipsis stands for the rest
     */
    public static String readable(ByteString bytes, int longest) {
        ByteString begin = bytes.substring(0, (int) Math.min(bytes.size(), (long) BYTES_PER_CHARACTER * longest));
        boolean isText = begin.isValidUtf8() || (bytes.size() > begin.size() && bytes.isValidUtf8());
        var characters =
                CHARACTER.matcher(begin.toString(isText ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1));
        var text = new StringBuilder();
        boolean hasMore = characters.find();
        for (int count = 0; count < longest && hasMore; count++, hasMore = characters.find()) {
            String character = characters.group();
            boolean mayJoin = character.charAt(0) > 0xff;
            character.codePoints().forEach(part -> {
                if (isText
                        ? isPrintable(part) || (mayJoin && isJoining(part, character))
                        : part >= ' ' && part < 0x7f) {
                    text.appendCodePoint(part);
                } else {
                    text.append(String.format(Locale.ROOT, isText && part > 0xff ? "\\u%04x" : "\\x%02x", part));
                }
            });
        }
        return text + (hasMore || bytes.size() > begin.size() ? "…" : "");
    }

    /** Whether an invisible part only shapes a visible character, as in joined emoji, regional flags, and Persian. */
    private static boolean isJoining(int part, String character) {
        return isPrintable(character.codePointAt(0))
                && (part == JOINER
                        || part == NON_JOINER
                        || Character.UnicodeBlock.TAGS.equals(Character.UnicodeBlock.of(part)));
    }

    /** Whether a character is visible and has no side effect, such as reversing the text after it. */
    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }
}
