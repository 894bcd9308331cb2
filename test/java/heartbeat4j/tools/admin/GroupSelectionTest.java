package heartbeat4j.tools.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.tools.Ha;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code ha disable} and {@code ha enable} refuse before they send a request. */
class GroupSelectionTest {
  @ParameterizedTest
  @ValueSource(strings = {"disable", "enable", "disable --all nginx"})
  void eitherAGroupOrAllMustBeGiven(String arguments) {
    StringWriter errors = new StringWriter();

    int exit = Ha.commandLine().setErr(new PrintWriter(errors)).execute(arguments.split(" "));

    assertEquals(2, exit);
    assertTrue(errors.toString().contains("either GROUP or --all"), errors::toString);
  }

  @Test
  void noGroupIsDisabledUnlessAllCanBe() {
    int spare = AdminSetting.ON_MAX - StatusFixture.with(AdminView.NONE).groups().size();

    assertFalse(isRefusedWithOtherSettings(spare));
    assertTrue(isRefusedWithOtherSettings(spare + 1));
  }

  private static boolean isRefusedWithOtherSettings(int count) {
    List<AdminView.Setting> settings =
        IntStream.range(0, count)
            .mapToObj(it ->
                new AdminView.Setting(
                    OpenEnum.of(SettingKind.STANDBY),
                    Optional.of("node" + it),
                    "root",
                    "alice",
                    0,
                    Optional.empty()))
            .toList();
    AdminView admin =
        new AdminView(settings, List.of(), List.of(), List.of(), List.of(), false, List.of(), true);
    return GroupSelection.findObstacleToDisablingAll(StatusFixture.with(admin)).isPresent();
  }
}
