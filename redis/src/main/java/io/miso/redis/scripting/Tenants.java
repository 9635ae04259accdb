package io.miso.redis.scripting;

import io.miso.node.settings.ClientMemory;
import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.lua.LimitExceededException;
import io.miso.redis.resp.Reply;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The state of all functions that use scripts. If it exceeds its limit, the least recently used function loses its compiled code. */
final class Tenants {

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

  int cachedScripts(String function) {
    Tenant tenant = byFunction.get(function);
    return tenant == null ? 0 : tenant.scripts.size();
  }
}
