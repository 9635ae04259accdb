package io.miso.redis.lua;

/** A function that is written in Lua, with its upvalues and its table of globals. */
public final class Closure extends LuaFunction {

  final Prototype prototype;
  final Upvalue[] upvalues;
  private LuaTable environment;

  /** Creates a function whose upvalues are still to be set. A chunk has none. */
  public Closure(Prototype prototype, LuaTable environment) {
    this.prototype = prototype;
    this.environment = environment;
    upvalues = new Upvalue[prototype.captures.length];
  }

  public LuaTable environment() {
    return environment;
  }

  public void setEnvironment(LuaTable environment) {
    this.environment = environment;
  }

  /** Returns the function's instructions as bytes. As in Valkey, they start with Lua's binary signature, and cannot be loaded. */
  public String dump(Meter meter) {
    Buffer bytes = new Buffer(meter).add("\033Lua");
    prototype.dump(bytes);
    return bytes.build();
  }

  @Override
  long measure(Census census) {
    census.add(prototype);
    census.add(environment);
    return OBJECT_BYTES + census.addAll(upvalues, upvalues.length);
  }
}
