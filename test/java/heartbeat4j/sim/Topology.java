package heartbeat4j.sim;

import heartbeat4j.sim.world.Row;
import java.util.List;

/**
 * The cluster of a run: its protection and its size.
 *
 * @param machines witnesses included
 */
public record Topology(Row row, int machines, int witnesses, boolean quorum) {
  /** The clusters that cover the guarantee table; pairs are listed twice where they are common. */
  private static final List<Topology> ALL =
      List.of(
          new Topology(Row.FENCING, 2, 0, true),
          new Topology(Row.FENCING, 3, 0, true),
          new Topology(Row.FENCING, 5, 0, true),
          new Topology(Row.FENCING, 3, 1, true),
          new Topology(Row.FENCING, 2, 0, true),
          new Topology(Row.FENCING, 3, 0, false),
          new Topology(Row.WATCHDOG, 3, 0, true),
          new Topology(Row.WATCHDOG, 3, 1, true),
          new Topology(Row.WATCHDOG, 5, 0, true),
          new Topology(Row.QUORUM, 2, 0, true),
          new Topology(Row.QUORUM, 3, 0, true),
          new Topology(Row.QUORUM, 3, 1, true),
          new Topology(Row.QUORUM, 5, 0, true),
          new Topology(Row.PLAIN, 2, 0, true),
          new Topology(Row.PLAIN, 3, 0, false),
          new Topology(Row.PLAIN, 2, 0, true),
          new Topology(Row.PLAIN, 5, 0, false));

  public Topology {
    boolean majority = machines > 2 && quorum;
    boolean fitsRow =
        switch (row) {
          case FENCING -> true;
          case WATCHDOG -> majority;
          case QUORUM -> quorum;
          case PLAIN -> !majority;
        };
    if (!fitsRow || (machines == 2 && (witnesses > 0 || !quorum))) {
      throw new IllegalArgumentException(
          "row %s has no cluster of %d machines with %d witnesses and quorum %s"
              .formatted(row, machines, witnesses, quorum ? "on" : "off"));
    }
  }

  static List<Topology> in(List<Row> rows) {
    return ALL.stream().filter(it -> rows.contains(it.row())).toList();
  }

  /** Consecutive numbers cycle through the rows, and within each row through its clusters. */
  public static Topology inTurn(long number) {
    Row[] rows = Row.values();
    List<Topology> choice = in(List.of(rows[(int) (number % rows.length)]));
    return choice.get((int) (number / rows.length % choice.size()));
  }

  /** Five hosts, whose ha.cf files stay in this row whatever else they change. */
  static Topology ofMemberChanges(Row row) {
    return new Topology(row, 5, 0, row != Row.PLAIN);
  }

  boolean hasMajorities() {
    return machines > 2 && quorum;
  }

  public boolean hasTiebreaker() {
    return row == Row.QUORUM && machines == 2;
  }
}
