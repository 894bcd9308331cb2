package heartbeat4j.wire;

import heartbeat4j.core.Generation;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.FencingState;
import heartbeat4j.core.message.FencingState.Silent;
import heartbeat4j.core.message.SelfFenceState;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The heartbeat fields that carry a {@link FencingState}, as space-separated tokens.
 *
 * <pre>
 * h4j_fence  ABLE ME [NODE GENERATION off|wanted] ...    ABLE and ME are 0 or 1, generations in hex
 * h4j_self_fence  ARMED                                  0 or 1; absent without the directive
 * </pre>
 */
final class FenceFields {
    private static final String NAME = "h4j_fence";
    private static final String SELF_FENCE = "h4j_self_fence";
    private static final String OFF = "off";
    private static final String WANTED = "wanted";
    private static final int ROW = 3;
    private static final int NODES_MAX = 1000;

    private FenceFields() {}

    static void write(FencingState words, List<Field> fields) {
        if (words.empty()) {
            return;
        }
        StringBuilder text = new StringBuilder();
        text.append(words.hasDevice() ? '1' : '0')
                .append(' ')
                .append(words.requestsFencing() ? '1' : '0');
        for (Silent silent : words.silent()) {
            text.append(' ').append(silent.node().text());
            text.append(' ').append(Long.toHexString(silent.generation().number()));
            text.append(' ').append(silent.off() ? OFF : WANTED);
        }
        fields.add(Field.text(NAME, text.toString()));
        if (words.selfFence() != SelfFenceState.OFF) {
            fields.add(
                    Field.text(SELF_FENCE, words.selfFence() == SelfFenceState.ARMED ? "1" : "0"));
        }
    }

    static FencingState read(FieldMap map) {
        if (!map.has(NAME)) {
            return FencingState.NONE;
        }
        List<String> words =
                Arrays.stream(map.required(NAME).split(" ")).filter(w -> !w.isEmpty()).toList();
        boolean flags =
                words.size() % ROW == 2
                        && words.size() / ROW <= NODES_MAX
                        && isFlag(words.get(0))
                        && isFlag(words.get(1));
        List<Silent> rows = new ArrayList<>();
        for (int i = 2; flags && i < words.size(); i += ROW) {
            row(words.subList(i, i + ROW)).ifPresent(rows::add);
        }
        if (!flags || rows.size() != words.size() / ROW) {
            map.fail(NAME + " is malformed");
            return FencingState.NONE;
        }
        return new FencingState(
                words.get(0).equals("1"), words.get(1).equals("1"), rows, selfFence(map));
    }

    private static SelfFenceState selfFence(FieldMap map) {
        if (!map.has(SELF_FENCE)) {
            return SelfFenceState.OFF;
        }
        return map.required(SELF_FENCE).equals("1") ? SelfFenceState.ARMED : SelfFenceState.UNARMED;
    }

    private static boolean isFlag(String word) {
        return word.equals("0") || word.equals("1");
    }

    private static Optional<Silent> row(List<String> words) {
        boolean valid =
                NodeName.isValid(words.get(0))
                        && words.get(1).matches("[0-9a-f]{1,15}")
                        && List.of(OFF, WANTED).contains(words.get(2));
        return valid
                ? Optional.of(
                        new Silent(
                                NodeName.of(words.get(0)),
                                new Generation(Long.parseLong(words.get(1), 16)),
                                words.get(2).equals(OFF)))
                : Optional.empty();
    }
}
