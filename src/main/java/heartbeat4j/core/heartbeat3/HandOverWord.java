package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.message.Message;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * Why a node gives groups away, where the one that takes them must know: in an extra field of its
 * first word, which a Heartbeat 3 leaves unread.
 */
enum HandOverWord {
    /** It is no good place for them now: its own are to go home when it is well again. */
    HEALTH("less speaks against this node"),
    /** An operator wants it although the taker is the worse place: they are to stay there. */
    ORDER("its operator wants them here, whatever speaks against this node");

    private static final String FIELD = "h4j_why";

    private final String because;

    HandOverWord(String because) {
        this.because = because;
    }

    /** For the log of the taker. */
    String because() {
        return because;
    }

    Message.Text text() {
        return new Message.Text(FIELD, word());
    }

    private String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<HandOverWord> of(Message message) {
        String said = Message.text(message.extra(), FIELD).orElse("");
        return Arrays.stream(values()).filter(it -> it.word().equals(said)).findFirst();
    }
}
