"""A Django view whose 204 has a body. Prints each event's data."""

import json
import sys

from django.conf import settings
from django.core.management import execute_from_command_line
from django.http import HttpRequest, JsonResponse
from django.urls import path


def receive(request: HttpRequest) -> JsonResponse:
    print(json.dumps(json.loads(request.body)), flush=True)
    return JsonResponse({}, status=204)


settings.configure(
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1"],
    MIDDLEWARE=["django.middleware.common.CommonMiddleware"],
    LOGGING_CONFIG=None,
)
urlpatterns = [path("", receive)]
execute_from_command_line(["view", "runserver", "--noreload", sys.argv[1]])
