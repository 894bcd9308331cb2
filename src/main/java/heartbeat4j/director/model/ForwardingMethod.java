package heartbeat4j.director.model;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** How packets are forwarded to a real server. */
public enum ForwardingMethod {
    /** As they are, by its MAC address; the server has the virtual address too. */
    GATE,
    /** With its address written into them; answers come back through the director. */
    MASQ,
    /** Packed into another packet. */
    IPIP;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    private static final List<String> WORDS =
            Arrays.stream(values()).map(ForwardingMethod::word).toList();

    public static List<String> words() {
        return WORDS;
    }

    public static ForwardingMethod named(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }
}
