package heartbeat4j.protocol.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.HostProblem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The encoding of a {@link ServiceReport} in a heartbeat. */
class ServiceFieldsTest {
  private static List<Field> write(ServiceReport report) {
    List<Field> fields = new ArrayList<>();
    ServiceFields.write(report, fields);
    return fields;
  }

  private static ServiceReport report(List<GroupCondition> groups) {
    return new ServiceReport("lines", "checks", groups, List.of(), Optional.empty());
  }

  @Test
  void reportSurvivesARoundTrip() {
    ServiceReport full =
        new ServiceReport(
            "a-b_",
            "c",
            List.of(GroupCondition.values()),
            List.of(
                new ServiceReport.Script(4, 1, Verb.START, 270),
                new ServiceReport.Script(5, 0, Verb.STOP, 0)),
            Optional.of(new HostProblem("address_failed", true)));

    for (ServiceReport report :
        List.of(full, report(List.of()), report(Collections.nCopies(1000, GroupCondition.READY)))) {
      assertEquals(Optional.of(report), ServiceFields.read(new FieldMap(write(report))));
    }
  }

  @Test
  void repeatedConditionsAreRunLengthEncoded() {
    assertEquals(
        List.of(Field.text("h4j_service", "lines checks R1000")),
        write(report(Collections.nCopies(1000, GroupCondition.RUNNING))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a b",
        "a b RZ",
        "a b 3R",
        "a b R-1",
        "a b R99999",
        "a b R9999I9999",
        "a b R c"
      })
  void unreadableReportIsIgnored(String text) {
    assertEquals(
        Optional.empty(),
        ServiceFields.read(new FieldMap(List.of(Field.text("h4j_service", text)))));
  }

  @Test
  void unreadableDetailsLeaveTheConditionsIntact() {
    ServiceReport report = report(List.of(GroupCondition.STARTING));
    List<Field> fields = write(report);
    fields.add(Field.text("h4j_scripts", "0:0:PROMOTE:1 0:-1:START:1"));
    fields.add(Field.text("h4j_problem", "critical <b>"));

    assertEquals(Optional.of(report), ServiceFields.read(new FieldMap(fields)));
  }
}
