import {
  applyDecorators,
  Catch,
  UseFilters,
  UseInterceptors,
  type CallHandler,
  type ExceptionFilter,
  type ExecutionContext,
  type NestInterceptor,
} from '@nestjs/common';
import { EventPattern, MessagePattern } from '@nestjs/microservices';
import { throwError, type Observable } from 'rxjs';

import type { EventContract, RequestContract } from '#kafka/contracts/contract.js';
import type { ModuleName } from '#model/module-names.js';
import { transportIdOf } from '../tokens.js';
import type { MessageContext } from './message-context.js';

/**
 * Passes a handler's error to the module's server unchanged. Nest's own filter would replace it by
 * "Internal server error" and lose code, kind and details.
 */
@Catch()
class ErrorPassThroughFilter implements ExceptionFilter {
  catch(error: unknown): Observable<never> {
    return throwError(() => error);
  }
}

/** Refuses a record that was begun before. It runs after the guards, so only keys can add rows. */
class AtMostOnceInterceptor implements NestInterceptor {
  async intercept(context: ExecutionContext, next: CallHandler): Promise<Observable<unknown>> {
    await context.switchToRpc().getContext<MessageContext>().markStarted();
    return next.handle();
  }
}

/** The name of a handler's contract in Nest's pattern extras. For events, it is a list. */
export const CONTRACT_EXTRA = 'contract';

/**
 * Makes a controller's method the handler of a request: `(@Payload() payload, @Ctx() context)`. It
 * runs in the server of the contract's owner. Its result is the reply.
 */
export const HandlesRequest = <Request, Reply>(
  contract: RequestContract<Request, Reply>,
): MethodDecorator =>
  applyDecorators(
    MessagePattern(contract.name, transportIdOf(contract.owner), { [CONTRACT_EXTRA]: contract }),
    UseFilters(new ErrorPassThroughFilter()),
    ...(contract.once ? [UseInterceptors(new AtMostOnceInterceptor())] : []),
  );

/**
 * Makes a controller's method `module`'s handler of one or more domain events, in the transaction
 * with the event's inbox row (`context.manager`). Events arrive at least once, but their handler
 * takes effect only once. An error is retried with growing pauses; then the event becomes a dead
 * letter.
 */
export function HandlesEvent<Payload>(
  handled: EventContract<Payload> | readonly EventContract<Payload>[],
  module: ModuleName,
): MethodDecorator {
  const contracts = [handled].flat();
  const names = contracts.map(({ name }) => name);
  return applyDecorators(
    EventPattern(names, transportIdOf(module), { [CONTRACT_EXTRA]: contracts }) as MethodDecorator,
    UseFilters(new ErrorPassThroughFilter()),
  );
}
