import { tenantPath, tenantUsagePath } from '../../../common/tenants.ts';
import { encodeUtf8 } from '../../../common/utf8.ts';
import { writeGetDataResponse } from '../../../protocol/client/responses.ts';
import { JuteWriter } from '../../../protocol/jute-writer.ts';
import { EMPTY_STAT } from '../../../protocol/records.ts';
import type { TenantConnections } from '../logins/tenant-connections.ts';

/** The body of the reply to a getData of a {@link tenantUsagePath}; undefined for any other path. The boundary admits only the super user. */
export function readTenantUsage(tenants: TenantConnections, path: string): Uint8Array | undefined {
  if (!tenants.boundary.isActive) return undefined;
  const name = path.slice(tenantPath('').length, path.lastIndexOf('/'));
  const usage = path === tenantUsagePath(name) ? tenants.usageOf(name) : undefined;
  if (usage === undefined) return undefined;
  const data = encodeUtf8(JSON.stringify(usage));
  const writer = new JuteWriter();
  writeGetDataResponse(writer, { data, stat: { ...EMPTY_STAT, dataLength: data.length } });
  return writer.view();
}
