import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replaces the invokedynamic instructions of pattern switches, and of the equals and hashCode
 * methods of records, with calls of ordinary methods that have the same results.
 *
 * <p>The JVM generates classes when it first executes such an instruction, and an AOT cache does
 * not keep them. That delays the daemon's start and its first takeover. The generated code is also
 * slow under C1, the daemon's JIT compiler. The tests run against the changed classes.
 */
public final class StaticLinking {
  private static final ClassFile CLASS_FILE =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(ClassLoader.getSystemClassLoader())
                  .cached()));
  private static final int FLAGS =
      ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;
  private static final ClassDesc OBJECTS = ClassDesc.of("java.util.Objects");

  /** The classes whose static compare and hashCode methods define those of a component. */
  private static final Map<TypeKind, String> WRAPPERS =
      Map.of(
          TypeKind.BOOLEAN, "Boolean",
          TypeKind.BYTE, "Byte",
          TypeKind.CHAR, "Character",
          TypeKind.SHORT, "Short",
          TypeKind.INT, "Integer",
          TypeKind.LONG, "Long",
          TypeKind.FLOAT, "Float",
          TypeKind.DOUBLE, "Double");

  private record Method(String name, MethodTypeDesc type, Consumer<CodeBuilder> body) {}

  private final ClassModel model;
  private final ClassDesc self;
  private final List<Method> added = new ArrayList<>();

  private StaticLinking(ClassModel model) {
    this.model = model;
    this.self = model.thisClass().asSymbol();
  }

  /** The argument is the directory of the classes, which must also be on the class path. */
  public static void main(String[] arguments) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(arguments[0]))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".class")).toList()) {
        Optional<byte[]> changed = new StaticLinking(CLASS_FILE.parse(file)).transform();
        if (changed.isPresent()) {
          Files.write(file, changed.get());
        }
      }
    }
  }

  private Optional<byte[]> transform() {
    if (model.constantPool().bootstrapMethodCount() == 0
        || model.methods().stream().noneMatch(this::needsChange)) {
      return Optional.empty();
    }
    CodeTransform calls = this::replaceCall;
    ClassTransform methods =
        ClassTransform.endHandler(
            builder ->
                added.forEach(
                    it -> builder.withMethodBody(it.name(), it.type(), FLAGS, it.body())));
    return Optional.of(
        CLASS_FILE.transformClass(
            model,
            ClassTransform.transformingMethodBodies(this::needsChange, calls).andThen(methods)));
  }

  private boolean needsChange(MethodModel method) {
    return method.code().stream()
        .flatMap(code -> code.elementStream())
        .anyMatch(it -> it instanceof InvokeDynamicInstruction call && bodyFor(call).isPresent());
  }

  private void replaceCall(CodeBuilder code, CodeElement element) {
    if (element instanceof InvokeDynamicInstruction call && bodyFor(call).isPresent()) {
      String name = call.name().stringValue() + "$" + added.size();
      added.add(new Method(name, call.typeSymbol(), bodyFor(call).get()));
      code.invokestatic(self, name, call.typeSymbol(), model.flags().has(AccessFlag.INTERFACE));
    } else {
      code.with(element);
    }
  }

  /** The code of a method with the parameters of the call; empty if the call stays. */
  private Optional<Consumer<CodeBuilder>> bodyFor(InvokeDynamicInstruction call) {
    List<ConstantDesc> arguments = call.bootstrapArgs();
    String operation = call.bootstrapMethod().owner().displayName() + "." + call.name();
    return switch (operation) {
      case "ObjectMethods.equals" -> Optional.of(code -> writeEquals(code, components(arguments)));
      case "ObjectMethods.hashCode" ->
          Optional.of(code -> writeHashCode(code, components(arguments)));
      case "SwitchBootstraps.typeSwitch" ->
          call.typeSymbol().parameterType(0).isPrimitive()
                  || !arguments.stream()
                      .allMatch(it -> it instanceof ClassDesc type && !type.isPrimitive())
              ? Optional.empty()
              : Optional.of(code -> writeTypeSwitch(code, arguments));
      default -> Optional.empty();
    };
  }

  /** The getters of the fields follow the record's class and the names of its components. */
  private static List<DirectMethodHandleDesc> components(List<ConstantDesc> arguments) {
    return arguments.stream().skip(2).map(DirectMethodHandleDesc.class::cast).toList();
  }

  /** The parameters are the record and another object. */
  private void writeEquals(CodeBuilder code, List<DirectMethodHandleDesc> components) {
    Label different = code.newLabel();
    Label same = code.newLabel();
    code.aload(0).aload(1).if_acmpeq(same);
    code.aload(1).instanceOf(self).ifeq(different);
    code.aload(1).checkcast(self).astore(2);
    for (DirectMethodHandleDesc component : components) {
      ClassDesc type = component.invocationType().returnType();
      code.aload(0).getfield(self, component.methodName(), type);
      code.aload(2).getfield(self, component.methodName(), type);
      if (type.isPrimitive()) {
        code.invokestatic(wrapperOf(type), "compare", MethodTypeDesc.of(CD_int, type, type));
        code.ifne(different);
      } else {
        code.invokestatic(OBJECTS, "equals", MethodTypeDesc.of(CD_boolean, CD_Object, CD_Object));
        code.ifeq(different);
      }
    }
    code.labelBinding(same).iconst_1().ireturn();
    code.labelBinding(different).iconst_0().ireturn();
  }

  private void writeHashCode(CodeBuilder code, List<DirectMethodHandleDesc> components) {
    code.iconst_0();
    for (DirectMethodHandleDesc component : components) {
      ClassDesc type = component.invocationType().returnType();
      code.loadConstant(31).imul().aload(0).getfield(self, component.methodName(), type);
      if (type.isPrimitive()) {
        code.invokestatic(wrapperOf(type), "hashCode", MethodTypeDesc.of(CD_int, type));
      } else {
        code.invokestatic(OBJECTS, "hashCode", MethodTypeDesc.of(CD_int, CD_Object));
      }
      code.iadd();
    }
    code.ireturn();
  }

  private static ClassDesc wrapperOf(ClassDesc primitive) {
    return ClassDesc.of("java.lang", WRAPPERS.get(TypeKind.from(primitive)));
  }

  /**
   * The parameters are the selector and the first case to try, which is above 0 after a guard has
   * failed. The result is the first matching case, the number of cases if none matches, or -1 for
   * null.
   */
  private static void writeTypeSwitch(CodeBuilder code, List<ConstantDesc> cases) {
    Label next = code.newLabel();
    code.aload(0).ifnonnull(next).iconst_m1().ireturn().labelBinding(next);
    for (int i = 0; i < cases.size(); i++) {
      next = code.newLabel();
      code.iload(1).loadConstant(i).if_icmpgt(next);
      code.aload(0).instanceOf((ClassDesc) cases.get(i)).ifeq(next);
      code.loadConstant(i).ireturn().labelBinding(next);
    }
    code.loadConstant(cases.size()).ireturn();
  }
}
