package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.FencingState.Silent;
import heartbeat4j.protocol.model.message.SelfFenceState;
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
  private static final int ROW_TOKENS = 3;
  private static final int NODES_MAX = 1000;

  private FenceFields() {}

  static void write(FencingState state, List<Field> fields) {
    if (state.isEmpty()) {
      return;
    }
    StringBuilder text = new StringBuilder();
    text.append(state.hasDevice() ? '1' : '0')
        .append(' ')
        .append(state.requestsFencing() ? '1' : '0');
    for (Silent silent : state.silent()) {
      text.append(' ').append(silent.node().text());
      text.append(' ').append(Long.toHexString(silent.generation().number()));
      text.append(' ').append(silent.off() ? OFF : WANTED);
    }
    fields.add(Field.text(NAME, text.toString()));
    if (state.selfFence() != SelfFenceState.OFF) {
      fields.add(Field.text(SELF_FENCE, state.selfFence() == SelfFenceState.ARMED ? "1" : "0"));
    }
  }

  static FencingState read(FieldMap map) {
    if (!map.has(NAME)) {
      return FencingState.NONE;
    }
    List<String> tokens =
        Arrays.stream(map.requiredText(NAME).split(" ")).filter(w -> !w.isEmpty()).toList();
    boolean validHeader =
        tokens.size() % ROW_TOKENS == 2
            && tokens.size() / ROW_TOKENS <= NODES_MAX
            && isFlag(tokens.get(0))
            && isFlag(tokens.get(1));
    List<Silent> rows = new ArrayList<>();
    for (int i = 2; validHeader && i < tokens.size(); i += ROW_TOKENS) {
      parseRow(tokens.subList(i, i + ROW_TOKENS)).ifPresent(rows::add);
    }
    if (!validHeader || rows.size() != tokens.size() / ROW_TOKENS) {
      map.recordError(NAME + " is malformed");
      return FencingState.NONE;
    }
    return new FencingState(
        tokens.get(0).equals("1"), tokens.get(1).equals("1"), rows, readSelfFence(map));
  }

  private static SelfFenceState readSelfFence(FieldMap map) {
    if (!map.has(SELF_FENCE)) {
      return SelfFenceState.OFF;
    }
    return map.requiredText(SELF_FENCE).equals("1") ? SelfFenceState.ARMED : SelfFenceState.UNARMED;
  }

  private static boolean isFlag(String token) {
    return token.equals("0") || token.equals("1");
  }

  private static Optional<Silent> parseRow(List<String> tokens) {
    boolean valid =
        NodeName.isValid(tokens.get(0))
            && tokens.get(1).matches("[0-9a-f]{1,15}")
            && List.of(OFF, WANTED).contains(tokens.get(2));
    return valid
        ? Optional.of(
            new Silent(
                NodeName.of(tokens.get(0)),
                new Generation(Long.parseLong(tokens.get(1), 16)),
                tokens.get(2).equals(OFF)))
        : Optional.empty();
  }
}
