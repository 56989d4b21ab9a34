import type { S3Client } from '@aws-sdk/client-s3';
import { withoutLogin } from '../../common/text.ts';

/** The SDK got no credentials, so no request was sent to the S3 server. The message has the remedy. */
export class CredentialsError extends Error {}

/** Gets the credentials before each request, so that an error of their source is not taken for one of the S3 server. The SDK caches them. */
export function addCredentialsMiddleware({ middlewareStack, config }: S3Client): void {
  middlewareStack.add(
    (next) => async (args) => {
      await config.credentials().catch((error: unknown) => {
        throw new CredentialsError(explainCredentialsError(error), { cause: error });
      });
      return await next(args);
    },
    { step: 'initialize', name: 'explainCredentials' },
  );
}

/** The errors of the SDK do not name their source. The variables do, in the order in which it tries them. */
function explainCredentialsError(error: unknown): string {
  const { AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile = '', AWS_ROLE_ARN: role = '' } = process.env;
  const { AWS_CONTAINER_CREDENTIALS_FULL_URI: url = '', AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: path = '' } =
    process.env;
  if (tokenFile !== '' && role !== '') {
    return `cannot assume the role ${role} with the token in ${tokenFile} (${String(error)}); check the trust policy of the role, and that STS is reachable`;
  }
  if (url !== '' || path !== '') {
    // The SDK has discarded the error of this source, and reports that of the next one.
    return `the agent of EKS Pod Identity or ECS at ${withoutLogin(path || url)} returned no credentials; check that it runs and is reachable, its log, and the role that is associated with the ServiceAccount or task`;
  }
  return `no credentials found (${String(error)}); set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or in a manifest credentialsSecretRef or serviceAccountName`;
}
