package io.miso.redis.scripting;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.settings.ClientMemory;
import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.context.MovableState;
import io.miso.redis.lua.LimitExceededException;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of all functions that use scripts. If it exceeds its limit, the least recently used function loses its compiled code. */
final class Tenants implements MovableState {
  private static final Logger LOG = LoggerFactory.getLogger(Tenants.class);

  private final ScriptLimits limits;
  private final Map<String, Tenant> byFunction = new LinkedHashMap<>(16, 0.75f, true);
  private ClientMemory.@Nullable Account memory;

  Tenants(ScriptLimits limits) {
    this.limits = limits;
  }

  /** Returns a handler that works on the client's tenant. A script that exceeds a limit discards the transaction. */
  Command.Handler handler(BiFunction<Call, Tenant, Reply> body) {
    return call -> {
      Tenant tenant =
          byFunction.computeIfAbsent(call.client().function(), absent -> new Tenant(limits));
      try {
        return body.apply(call, tenant);
      } catch (LimitExceededException e) {
        throw DiscardedException.of(
            call, "the script was stopped, and its changes were discarded: " + e.getMessage());
      } finally {
        account(tenant);
      }
    };
  }

  private void account(Tenant tenant) {
    if (memory == null) {
      memory = limits.clients().get().open(limits.memoryBytes());
    }
    long growth = tenant.bytes() - tenant.accountedBytes;
    memory.add(growth);
    tenant.accountedBytes = tenant.bytes();
    while (growth > 0 && byFunction.size() > 1 && memory.isExceeded()) {
      Iterator<Tenant> oldest = byFunction.values().iterator();
      memory.add(-oldest.next().accountedBytes);
      oldest.remove();
    }
  }

  @Override
  public void export(FunctionState.Builder state) {
    Tenant tenant = byFunction.get(state.getFunction());
    if (tenant != null) {
      tenant
          .scripts
          .all()
          .forEach(script ->
              state.addScripts(ByteString.copyFrom(script.source(), StandardCharsets.ISO_8859_1)));
    }
  }

  /** Clients keep their connections during a move, so they expect their scripts on the next primary. */
  @Override
  public void restore(FunctionState state) {
    if (state.getScriptsCount() == 0) {
      return;
    }
    Tenant tenant = byFunction.computeIfAbsent(state.getFunction(), absent -> new Tenant(limits));
    try {
      state
          .getScriptsList()
          .forEach(source -> ScriptCommands.load(source.toByteArray(), tenant, true));
    } catch (LimitExceededException | RedisException e) {
      LOG.warn(
          "cannot cache all scripts of function '{}': {}", state.getFunction(), e.getMessage());
    } finally {
      account(tenant);
    }
  }

  int cachedScripts(String function) {
    Tenant tenant = byFunction.get(function);
    return tenant == null ? 0 : tenant.scripts.size();
  }
}
